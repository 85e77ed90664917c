// Uses a cluster as programs built on the npm package etcd3 do, and prints what comes of it: nothing
// that is a server's own choice. programs.ts runs it: node main.cjs PACKAGE URL.
const [, , path, hosts] = process.argv
const { Etcd3 } = require(path)

const client = new Etcd3({ hosts })
const say = (...what) => console.log(...what)
const rejection = (promise) =>
  promise.then(
    () => say('not refused'),
    (error) => say(error.constructor.name, error.message),
  )
const next = (emitter, event) => new Promise((resolve) => emitter.once(event, resolve))

const parts = {
  async keys() {
    for (let i = 0; i < 20; i++) await client.put(`k${i}`).value(i)
    say(await client.get('k3').number(), await client.get('none'))
    say(await client.getAll().prefix('k1').sort('Key', 'Descend').limit(5).strings())
    say(await client.getAll().prefix('k').count())
    say((await client.delete().prefix('k1')).deleted)
    const { response } = await client
      .put('k2')
      .value('x')
      .getPrevious()
      .then((kv) => ({ response: kv }))
    say(response.value.toString(), response.version)
    await rejection(client.put('').value(''))
    await rejection(client.getAll().prefix('k').revision(1e9).exec())
  },
  async transactions() {
    for (const _ of [1, 2]) {
      const response = await client
        .if('once', 'Create', '==', 0)
        .then(client.put('once').value('x'))
        .else(client.get('once'))
        .commit()
      say(response.succeeded, response.responses[0].response)
    }
    const all = Array.from({ length: 6 }, () =>
      client.stm({ retries: 50 }).transact(async (tx) => {
        const old = (await tx.get('counter').string()) ?? ''
        await tx.put('counter').value(`${old}|`)
      }),
    )
    await Promise.all(all)
    say((await client.get('counter').string()).length)
  },
  async watches() {
    const watcher = await client.watch().prefix('w/').withPreviousKV().create()
    const heard = []
    for (const type of ['put', 'delete'])
      watcher.on(type, (kv, old) => heard.push([type, `${kv.key}`, `${kv.value}`, old?.version]))
    for (const value of ['1', '2'])
      for (const key of ['w/a', 'w/b']) await client.put(key).value(value)
    const gone = next(watcher, 'delete')
    await client.delete().key('w/a')
    await gone
    say(JSON.stringify(heard))
    await watcher.cancel()
  },
  async leases() {
    const lease = client.lease(2)
    await lease.put('leased').value('x')
    say((await lease.keepaliveOnce()).TTL)
    const watcher = await client.watch().key('leased').create()
    lease.release()
    await next(watcher, 'delete')
    await watcher.cancel()
    say(await client.get('leased'))
    await rejection(client.leaseClient.leaseRevoke({ ID: 4711 }))
  },
  async locks() {
    let inside = 0
    let most = 0
    const one = async () => {
      inside++
      most = Math.max(most, inside)
      await new Promise((resolve) => setTimeout(resolve, 5))
      inside--
    }
    const enter = async () => {
      for (;;) {
        try {
          return await client.lock('door').ttl(10).do(one)
        } catch (error) {
          if (error.constructor.name !== 'EtcdLockFailedError') throw error
          await new Promise((resolve) => setTimeout(resolve, 20))
        }
      }
    }
    await Promise.all(Array.from({ length: 5 }, enter))
    say('at most', most)
    const election = client.election('chief', 10)
    const campaign = election.campaign('me')
    await next(campaign, 'elected')
    say(await election.leader())
    await campaign.resign()
  },
  async auth() {
    const ann = client.role('ann')
    await ann.create()
    await ann.grant({ permission: 'Readwrite', range: client.range({ prefix: 'ann/' }) })
    say(JSON.stringify((await ann.permissions()).map(({ permission }) => permission)))
    await client.role('root').create()
    for (const name of ['root', 'ann']) {
      await client.user(name).create('pw')
      await client.user(name).addRole(name)
    }
    await client.auth.authEnable()
    const as = (username, password) => new Etcd3({ hosts, auth: { username, password } })
    const [root, own, wrong] = [as('root', 'pw'), as('ann', 'pw'), as('ann', 'no')]
    await rejection(client.get('x').exec())
    await rejection(own.get('x').exec())
    await own.put('ann/x').value('y')
    say(await own.get('ann/x').string())
    await rejection(wrong.get('x').exec())
    await root.auth.authDisable()
    for (const each of [root, own, wrong]) each.close()
  },
}

;(async () => {
  for (const [name, part] of Object.entries(parts)) {
    say('==', name)
    await part()
  }
  client.close()
})().catch((error) => {
  say('stopped by', error)
  process.exit(1)
})
