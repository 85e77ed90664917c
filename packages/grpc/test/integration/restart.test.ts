/** What a client of gRPC notices when workerd dies behind the port: nothing but some time. */
import { expect, test } from 'vitest'
import { bytes } from '../../../../test/harness/encoding.ts'
import { address, find, kill, start, temporaryDir } from '../../../../test/harness/processes.ts'
import { etcd } from '../../../../test/proto/generated/etcd.js'
import { Client, frame } from '../client.ts'

test.concurrent('watches and observers hear everything once, keepalives go on, and writes are done once', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const url = await address(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const client = new Client(url)
  onTestFinished(() => client.close())

  const watch = client.begin('/etcdserverpb.Watch/Watch')
  const create = (key: string) =>
    etcd.WatchRequest.encode({ createRequest: { key: bytes(key), prevKv: true } }).finish()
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
  const campaign = { name: bytes('chief'), lease: 5, value: bytes('first') }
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
  const heard = () =>
    watch.messages
      .slice(4)
      .map((message) => etcd.WatchResponse.decode(message))
      .flatMap(({ watchId, events }) =>
        (events ?? []).map(({ kv }) => `${watchId}:${String(kv?.version)}`),
      )
  // An event arrives at about the time of its write's response, so each kill hits a call in flight.
  const killer = (async () => {
    for (const events of [50, 150, 250]) {
      while (heard().length < events) await watch.has(watch.messages.length + 1)
      kill(find(dir, 'workerd'), 'SIGKILL')
    }
  })()
  for (let i = 0; i < 400; i++) {
    const key = i % 2 === 0 ? 'a' : 'b'
    const put = etcd.PutRequest.encode({ key: bytes(key), value: bytes(String(i)) }).finish()
    expect(await client.call('/etcdserverpb.KV/Put', put)).toMatchObject({ code: 0 })
    counts[key]++
    if (i % 20 === 0) {
      const request = etcd.ProclaimRequest.encode({
        leader: leader ?? null,
        value: bytes(String(i)),
      })
      const proclaim = await client.call('/v3electionpb.Election/Proclaim', request.finish())
      expect(proclaim).toMatchObject({ code: 0 })
      proclaimed.push(String(i))
    }
  }
  await killer
  // A duplicate would arrive before the last event of its watch.
  while (!['0:200', '2:200'].every((last) => heard().includes(last)))
    await watch.has(watch.messages.length + 1)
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

test.concurrent('--no-front: workerd has the ports itself, with JSON and no gRPC', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const args = ['--port', '0', '--data-dir', dir, '--members', '1', '--no-front']
  const url = await address(start(args, { direct: true }))
  expect(await (await fetch(`${url}/version`)).json()).toMatchObject({ etcdserver: '3.7.3' })
  const client = new Client(url)
  onTestFinished(() => client.close())
  const answer = await client.call('/grpc.health.v1.Health/Check', new Uint8Array(0))
  expect(answer).toMatchObject({ code: -1, messages: [] })
})
