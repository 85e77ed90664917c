/**
 * Region warnings and jurisdictions. `Deployment` fails a request if the edge addresses an object
 * outside the jurisdiction in its name.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'
import '../../harness/digest.ts'
import { b64 } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, LOCAL_ORIGIN, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useJumpingClock()

const OPEN = { QUORATE_OPEN: 'true' }
const PUT = { key: b64('k1') }

/** Returns the names of the objects of a cluster that exist. */
function objectsOf({ cluster }: Deployment, name: string): string[] {
  return [...cluster.net.nodes.keys()].filter((object) => object.startsWith(`${name}.`)).sort()
}

async function snapshotOf(d: Deployment): Promise<ArrayBuffer> {
  return (await d.fetch('/clusters/default/snapshot')).arrayBuffer()
}

async function restore(d: Deployment, path: string, body: ArrayBuffer): Promise<Json> {
  return (await d.fetch(path, { method: 'POST', body })).json()
}

describe('regions that share a location', () => {
  const regions = ['sam', 'enam', 'weur']
  const warnings = [expect.stringContaining('2 of 3 voters may be in enam')]

  test('get a warning when a cluster is created or restored', async () => {
    const d = new Deployment({ ...OPEN, QUORATE_REGIONS: regions.join() }, REMOTE_ORIGIN)
    expect(await d.ok('/clusters/default')).toMatchObject({ warnings })
    expect(await d.ok(`/clusters/${uniqueName()}`)).toMatchObject({ warnings })
    const path = `/clusters/${uniqueName()}/restore?regions=${regions}`
    expect(await restore(d, path, await snapshotOf(d))).toMatchObject({ warnings })
    for (const other of [['sam'], ['wnam', 'enam', 'weur']])
      expect(await d.ok(`/clusters/${uniqueName()}`, { regions: other })).not.toHaveProperty(
        'warnings',
      )
  })

  test('get no warning in local development', async () => {
    const created = await new Deployment().ok(`/clusters/${uniqueName()}`, { regions })
    expect(created).not.toHaveProperty('warnings')
  })
})

describe('a cluster in a jurisdiction', () => {
  test('stays in it for calls, watches, new members, recovery and deletion', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const path = `/clusters/${name}`
    const created = await d.ok(path, { jurisdiction: 'eu' })
    expect(created).toMatchObject({
      jurisdiction: 'eu',
      members: [{ region: 'weur' }, { region: 'eeur' }, { region: 'weur' }],
    })
    expect(await d.ok(path, {}, {}, 'GET')).toEqual(created)
    await d.ok(`${path}/v3/kv/put`, PUT)
    const watch = await d.post(`${path}/v3/watch`, { create_request: PUT })
    expect(d.sockets).toHaveLength(1)
    await watch.body?.cancel()

    const add = `${path}/v3/cluster/member/add`
    expect(await d.errorMessage(add, { peerURLs: ['http://m4.enam:2380'] })).toContain(
      'region "enam" is outside the jurisdiction eu',
    )
    await d.ok(add, { peerURLs: ['http://m4.eeur:2380'], isLearner: true })
    d.cluster.run(5000)
    const members = objectsOf(d, name).filter((object) => object.startsWith(`${name}.1`))
    expect(members.map((object) => object.replace(/\.[0-9a-f]{16}$/, ''))).toEqual(
      ['m1', 'm2', 'm3', 'm4'].map((member) => `${name}.1@eu/${member}`),
    )
    await d.ok(`${path}/members/m1/recover`, { force: true })
    await d.ok(add, { peerURLs: ['http://m5.auto:2380'], isLearner: true })
    d.cluster.run(5000)
    expect(await d.keys(path)).toEqual(['k1'])

    expect(await d.ok(path, {}, {}, 'DELETE')).toEqual({ name, state: 'deleted' })
    expect(objectsOf(d, name)).toHaveLength(5)
    for (const object of objectsOf(d, name)) {
      expect(object).toContain('@eu/')
      expect(d.cluster.object(object).engine).toBeNull()
    }
  })

  test('can be restored from a snapshot', async () => {
    const d = Deployment.single()
    await d.ok('/v3/kv/put', PUT)
    const name = uniqueName()
    await restore(d, `/clusters/${name}/restore?jurisdiction=us`, await snapshotOf(d))
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k1'])
    expect(objectsOf(d, name)).toEqual([`${name}.1@us/m1`])
  })

  test('cannot be finished in another jurisdiction after an interruption', async () => {
    const d = Deployment.single()
    const name = uniqueName()
    const path = `/clusters/${name}`
    d.unreachable.add(`${name}.1@eu/m1`)
    expect((await d.json('POST', path, { jurisdiction: 'eu', regions: ['auto'] }))[0]).toBe(503)
    d.unreachable.clear()
    for (const spec of [{ jurisdiction: 'us', regions: ['auto'] }, { jurisdiction: 'none' }])
      expect(await d.errorMessage(path, spec)).toContain(
        'different members, regions or jurisdiction',
      )
    expect(await d.ok(path)).toMatchObject({ state: 'ready', jurisdiction: 'eu' })
  })

  test.each([
    [{ jurisdiction: 'EU' }, 'unknown jurisdiction "EU"'],
    [{ jurisdiction: 'constructor' }, 'unknown jurisdiction'],
    [{ jurisdiction: '' }, 'jurisdiction must be a name'],
    [{ jurisdiction: ['eu'] }, 'jurisdiction must be a name'],
    [{ jurisdiction: 'eu', regions: ['weur', 'afr'] }, '"afr" is outside the jurisdiction eu'],
    [{ jurisdiction: 'us' }, 'this runtime does not support the jurisdiction us'],
  ])('is not listed if %j is rejected', async (spec, message) => {
    const d = Deployment.single()
    d.jurisdictions.delete('us')
    const path = `/clusters/${uniqueName()}`
    expect(await d.json('POST', path, spec)).toMatchObject([
      400,
      { message: expect.stringContaining(message) },
    ])
    expect((await d.json('GET', path))[0]).toBe(404)
  })
})

describe('QUORATE_JURISDICTION', () => {
  /** Returns a function that deploys with a setting. All deployments share the same objects. */
  function account() {
    const objects = new Cluster({ created: false })
    return (jurisdiction: string, host = REMOTE_ORIGIN) =>
      new Deployment({ ...OPEN, QUORATE_JURISDICTION: jurisdiction }, host, objects)
  }

  test('pins the default cluster, and other clusters unless they opt out', async () => {
    const d = account()('eu')
    await d.ok('/clusters/default')
    await d.ok('/clusters/default')
    expect(await d.ok('/clusters/default', {}, {}, 'GET')).toMatchObject({ jurisdiction: 'eu' })
    expect(await d.ok(`/clusters/${uniqueName()}`)).toMatchObject({ jurisdiction: 'eu' })
    const free = await d.ok(`/clusters/${uniqueName()}`, { jurisdiction: 'none' })
    expect(free).not.toHaveProperty('jurisdiction')
    expect(await d.errorMessage('/clusters/default', { jurisdiction: 'us' })).toContain(
      'must match QUORATE_JURISDICTION',
    )
  })

  test.each([
    ['', 'eu', 'was created without a jurisdiction'],
    ['eu', '', 'was created in the jurisdiction eu'],
    ['eu', 'us', 'was created in the jurisdiction eu'],
  ])(
    'cannot create a second default cluster after a change from %j to %j',
    async (before, after, message) => {
      const deploy = account()
      const d = deploy(before)
      await d.ok('/clusters/default')
      await d.ok('/v3/kv/put', PUT)
      for (const member of d.cluster.members) member.restart()
      expect(await deploy(after).errorMessage('/clusters/default')).toContain(message)
      // Locally and through a binding, the first call tries to create the cluster.
      const local = deploy(after, LOCAL_ORIGIN)
      expect(await local.errorMessage('/v3/kv/put', PUT)).toContain(message)
      expect(await deploy(before).keys('')).toEqual(['k1'])
    },
  )

  test('can be corrected as long as it has never worked', async () => {
    const deploy = account()
    const local = deploy('eu', LOCAL_ORIGIN)
    local.jurisdictions.clear()
    expect(await local.errorMessage('/v3/kv/put', PUT)).toContain('does not support')
    expect(await (await local.post('/v3/watch', { create_request: PUT })).text()).toContain(
      'does not support',
    )
    expect(await deploy('europe').errorMessage('/clusters/default')).toContain(
      'unknown jurisdiction',
    )
    const env = { ...OPEN, QUORATE_JURISDICTION: 'us', QUORATE_REGIONS: 'wnam,weur,apac' }
    const outside = new Deployment(env, LOCAL_ORIGIN, local.cluster)
    expect(await outside.errorMessage('/v3/kv/put', PUT)).toContain('outside the jurisdiction us')
    await deploy('none').ok('/clusters/default')
  })
})
