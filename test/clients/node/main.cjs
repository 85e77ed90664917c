// Exercises a cluster through the npm package etcd3 and prints the results, omitting values that
// vary between servers. programs.ts runs it as `node main.cjs PACKAGE URL`.
const [, , path, hosts] = process.argv
const { Etcd3 } = require(path)

const client = new Etcd3({ hosts })
const print = (...values) => console.log(...values)
const printError = (promise) =>
  promise.then(
    () => print('not rejected'),
    (error) => print(error.constructor.name, error.message),
  )
const next = (emitter, event) => new Promise((resolve) => emitter.once(event, resolve))

const parts = {
  async keys() {
    for (let i = 0; i < 20; i++) await client.put(`k${i}`).value(i)
    print(await client.get('k3').number(), await client.get('none'))
    print(await client.getAll().prefix('k1').sort('Key', 'Descend').limit(5).strings())
    print(await client.getAll().prefix('k').count())
    print((await client.delete().prefix('k1')).deleted)
    const { response } = await client
      .put('k2')
      .value('x')
      .getPrevious()
      .then((kv) => ({ response: kv }))
    print(response.value.toString(), response.version)
    await printError(client.put('').value(''))
    await printError(client.getAll().prefix('k').revision(1e9).exec())
  },
  async transactions() {
    for (const _ of [1, 2]) {
      const response = await client
        .if('once', 'Create', '==', 0)
        .then(client.put('once').value('x'))
        .else(client.get('once'))
        .commit()
      print(response.succeeded, response.responses[0].response)
    }
    const all = Array.from({ length: 6 }, () =>
      client.stm({ retries: 50 }).transact(async (tx) => {
        const old = (await tx.get('counter').string()) ?? ''
        await tx.put('counter').value(`${old}|`)
      }),
    )
    await Promise.all(all)
    print((await client.get('counter').string()).length)
  },
  async watches() {
    const watcher = await client.watch().prefix('w/').withPreviousKV().create()
    const events = []
    for (const type of ['put', 'delete'])
      watcher.on(type, (kv, old) => events.push([type, `${kv.key}`, `${kv.value}`, old?.version]))
    for (const value of ['1', '2'])
      for (const key of ['w/a', 'w/b']) await client.put(key).value(value)
    const gone = next(watcher, 'delete')
    await client.delete().key('w/a')
    await gone
    print(JSON.stringify(events))
    await watcher.cancel()
  },
  async leases() {
    const lease = client.lease(2)
    await lease.put('leased').value('x')
    print((await lease.keepaliveOnce()).TTL)
    const watcher = await client.watch().key('leased').create()
    lease.release()
    await next(watcher, 'delete')
    await watcher.cancel()
    print(await client.get('leased'))
    await printError(client.leaseClient.leaseRevoke({ ID: 4711 }))
  },
  async locks() {
    let inside = 0
    let maxInside = 0
    const criticalSection = async () => {
      inside++
      maxInside = Math.max(maxInside, inside)
      await new Promise((resolve) => setTimeout(resolve, 5))
      inside--
    }
    const enter = async () => {
      for (;;) {
        try {
          return await client.lock('door').ttl(10).do(criticalSection)
        } catch (error) {
          if (error.constructor.name !== 'EtcdLockFailedError') throw error
          await new Promise((resolve) => setTimeout(resolve, 20))
        }
      }
    }
    await Promise.all(Array.from({ length: 5 }, enter))
    print('at most', maxInside)
    const election = client.election('chief', 10)
    const campaign = election.campaign('me')
    await next(campaign, 'elected')
    print(await election.leader())
    await campaign.resign()
  },
  async auth() {
    const ann = client.role('ann')
    await ann.create()
    await ann.grant({ permission: 'Readwrite', range: client.range({ prefix: 'ann/' }) })
    print(JSON.stringify((await ann.permissions()).map(({ permission }) => permission)))
    await client.role('root').create()
    for (const name of ['root', 'ann']) {
      await client.user(name).create('pw')
      await client.user(name).addRole(name)
    }
    await client.auth.authEnable()
    const as = (username, password) => new Etcd3({ hosts, auth: { username, password } })
    const [root, own, wrong] = [as('root', 'pw'), as('ann', 'pw'), as('ann', 'no')]
    await printError(client.get('x').exec())
    await printError(own.get('x').exec())
    await own.put('ann/x').value('y')
    print(await own.get('ann/x').string())
    await printError(wrong.get('x').exec())
    await root.auth.authDisable()
    for (const each of [root, own, wrong]) each.close()
  },
}

;(async () => {
  for (const [name, part] of Object.entries(parts)) {
    print('==', name)
    await part()
  }
  client.close()
})().catch((error) => {
  print('failed with', error)
  process.exit(1)
})
