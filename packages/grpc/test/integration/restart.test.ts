/** What a gRPC client observes when workerd crashes behind the proxy. */
import { expect, test } from 'vitest'
import { bytes } from '../../../../test/harness/encoding.ts'
import {
  findPid,
  kill,
  start,
  temporaryDir,
  waitForUrl,
} from '../../../../test/harness/processes.ts'
import { etcd } from '../../../../test/proto/generated/etcd.js'
import { Client, frame } from '../client.ts'

test.concurrent('watches resume, observers and keepalives continue, and writes are applied once', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const client = new Client(url)
  onTestFinished(() => client.close())

  /** The versions of key `a`, collected across all watch streams. */
  const versions: number[] = []
  const interruptions: number[] = []
  let startRevision = 1
  /** Resumes the watch as etcd's clients do, and kills workerd after `count` events in total. */
  const killAfter = async (count: number): Promise<void> => {
    const watch = client.open('/etcdserverpb.Watch/Watch')
    const createRequest = { key: bytes('a'), startRevision }
    watch.send(etcd.WatchRequest.encode({ createRequest }).finish())
    for (let read = 0; versions.length < count; read++) {
      await watch.waitForMessages(read + 1)
      for (const { kv } of etcd.WatchResponse.decode(watch.messages[read] ?? bytes('')).events) {
        versions.push(Number(kv?.version))
        startRevision = Number(kv?.modRevision) + 1
      }
    }
    kill(findPid(dir, 'workerd'), 'SIGKILL')
    interruptions.push((await watch.ended).code)
  }
  const grant = etcd.LeaseGrantRequest.encode({ ID: 5, TTL: 60 }).finish()
  await client.call('/etcdserverpb.Lease/LeaseGrant', grant)
  const keepAlive = client.open('/etcdserverpb.Lease/LeaseKeepAlive')
  const renew = etcd.LeaseKeepAliveRequest.encode({ ID: 5 }).finish()
  keepAlive.send(renew)
  await keepAlive.waitForMessages(1)
  const campaign = { name: bytes('chief'), lease: 5, value: bytes('first') }
  const won = await client.call(
    '/v3electionpb.Election/Campaign',
    etcd.CampaignRequest.encode(campaign).finish(),
  )
  const [leader] = won.messages.map((message) => etcd.CampaignResponse.decode(message).leader)
  const observer = client.open('/v3electionpb.Election/Observe')
  observer.stream.end(frame(etcd.LeaderRequest.encode({ name: campaign.name }).finish()))
  // Wait until the observer has started, because it misses earlier proclamations.
  await observer.waitForMessages(1)
  const proclaimed = ['first']

  // An event arrives at about the time of its write's response, so each kill hits a call in flight.
  const killer = (async () => {
    for (const count of [25, 75, 125, 200]) await killAfter(count)
  })()
  for (let i = 0; i < 400; i++) {
    const key = i % 2 === 0 ? 'a' : 'b'
    const put = etcd.PutRequest.encode({ key: bytes(key), value: bytes(String(i)) }).finish()
    expect(await client.call('/etcdserverpb.KV/Put', put)).toMatchObject({ code: 0 })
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
  expect(versions).toEqual(Array.from({ length: 200 }, (_, i) => i + 1))
  expect(interruptions).toEqual([14, 14, 14, 14])
  const everything = etcd.RangeRequest.encode({ key: bytes('a'), rangeEnd: bytes('c') }).finish()
  const [range = bytes('')] = (await client.call('/etcdserverpb.KV/Range', everything)).messages
  expect(etcd.RangeResponse.decode(range).kvs.map((kv) => Number(kv.version))).toEqual([200, 200])
  await observer.waitForMessages(proclaimed.length)
  const observed = observer.messages.map((message) => etcd.LeaderResponse.decode(message).kv?.value)
  expect(observed.map((value) => Buffer.from(value ?? []).toString())).toEqual(proclaimed)

  keepAlive.stream.end(frame(renew))
  expect(await keepAlive.ended).toMatchObject({ code: 0 })
  expect(keepAlive.messages.length).toBe(2)
})

test.concurrent('with --no-grpc, workerd listens directly and serves JSON but not gRPC', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const args = ['--port', '0', '--data-dir', dir, '--members', '1', '--no-grpc']
  const url = await waitForUrl(start(args, { direct: true }))
  expect(await (await fetch(`${url}/version`)).json()).toMatchObject({ etcdserver: '3.7.3' })
  const client = new Client(url)
  onTestFinished(() => client.close())
  const response = await client.call('/grpc.health.v1.Health/Check', new Uint8Array(0))
  expect(response).toMatchObject({ code: -1, messages: [] })
})
