/** What a client of gRPC notices when workerd dies behind the port: nothing but some time. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { address, find, kill, start, temporaryDir } from '../../../../test/harness/processes.ts'
import { etcd } from '../../../../test/proto/generated/etcd.js'
import { Client, frame } from '../client.ts'

const text = (value: string) => new TextEncoder().encode(value)

test('watches and observers hear everything once, keepalives go on, and writes are done once', async () => {
  const dir = temporaryDir(onTestFinished)
  const url = await address(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const client = new Client(url)
  onTestFinished(() => client.close())

  const watch = client.begin('/etcdserverpb.Watch/Watch')
  const create = (key: string) =>
    etcd.WatchRequest.encode({ createRequest: { key: text(key), prevKv: true } }).finish()
  for (const key of ['a', 'gone', 'b']) watch.send(create(key))
  await watch.has(3)
  watch.send(etcd.WatchRequest.encode({ cancelRequest: { watchId: 1 } }).finish())
  await watch.has(4)
  const grant = etcd.LeaseGrantRequest.encode({ ID: 5, TTL: 60 }).finish()
  await client.call('/etcdserverpb.Lease/LeaseGrant', grant)
  const alive = client.begin('/etcdserverpb.Lease/LeaseKeepAlive')
  const renew = etcd.LeaseKeepAliveRequest.encode({ ID: 5 }).finish()
  alive.send(renew)
  await alive.has(1)
  const campaign = { name: text('chief'), lease: 5, value: text('first') }
  const won = await client.call(
    '/v3electionpb.Election/Campaign',
    etcd.CampaignRequest.encode(campaign).finish(),
  )
  const [leader] = won.messages.map((message) => etcd.CampaignResponse.decode(message).leader)
  const observer = client.begin('/v3electionpb.Election/Observe')
  observer.stream.end(frame(etcd.LeaderRequest.encode({ name: campaign.name }).finish()))
  // An observer hears nothing of what was proclaimed before it began.
  await observer.has(1)
  const proclaimed = ['first']

  const counts = { a: 0, b: 0 }
  const killer = (async () => {
    const killed: number[] = []
    while (killed.length < 3) {
      await sleep(700)
      // The next one may not have been started yet.
      const pid = await vi.waitFor(() => {
        const found = find(dir, 'workerd')
        expect(killed).not.toContain(found)
        return found
      }, 20_000)
      kill(pid, 'SIGKILL')
      killed.push(pid)
    }
  })()
  for (let i = 0; i < 400; i++) {
    const key = i % 2 === 0 ? 'a' : 'b'
    const put = etcd.PutRequest.encode({ key: text(key), value: text(String(i)) }).finish()
    expect(await client.call('/etcdserverpb.KV/Put', put)).toMatchObject({ code: 0 })
    counts[key]++
    if (i % 20 === 0) {
      const request = etcd.ProclaimRequest.encode({
        leader: leader ?? null,
        value: text(String(i)),
      })
      const proclaim = await client.call('/v3electionpb.Election/Proclaim', request.finish())
      expect(proclaim).toMatchObject({ code: 0 })
      proclaimed.push(String(i))
    }
    await sleep(10)
  }
  await killer
  const heard = () =>
    watch.messages
      .slice(4)
      .map((message) => etcd.WatchResponse.decode(message))
      .flatMap(({ watchId, events }) =>
        (events ?? []).map(({ kv }) => `${watchId}:${String(kv?.version)}`),
      )
  while (heard().length < 400) await watch.has(watch.messages.length + 1)
  await sleep(100)
  const versions = Array.from({ length: 200 }, (_, i) => i + 1)
  expect(heard().filter((event) => event.startsWith('0:'))).toEqual(versions.map((v) => `0:${v}`))
  expect(heard().filter((event) => event.startsWith('2:'))).toEqual(versions.map((v) => `2:${v}`))
  expect(counts).toEqual({ a: 200, b: 200 })
  await observer.has(proclaimed.length)
  const observed = observer.messages.map((message) => etcd.LeaderResponse.decode(message).kv?.value)
  expect(observed.map((value) => Buffer.from(value ?? []).toString())).toEqual(proclaimed)

  alive.stream.end(frame(renew))
  expect(await alive.ended).toMatchObject({ code: 0 })
  expect(alive.messages.length).toBe(2)
})

test('--no-front: workerd has the ports itself, with JSON and no gRPC', async () => {
  const dir = temporaryDir(onTestFinished)
  const args = ['--port', '0', '--data-dir', dir, '--members', '1', '--no-front']
  const url = await address(start(args, { direct: true }))
  expect(await (await fetch(`${url}/version`)).json()).toMatchObject({ etcdserver: '3.7.3' })
  const client = new Client(url)
  onTestFinished(() => client.close())
  const answer = await client.call('/grpc.health.v1.Health/Check', new Uint8Array(0))
  expect(answer).toMatchObject({ code: -1, messages: [] })
})
