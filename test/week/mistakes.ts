/** Typos and attacks. None may change the page, whatever the tool or the cluster responds. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, op, QuorateError } from '@quorate/client'
import * as rpc from '@quorate/client/rpc'
import { saveFields } from '../../packages/ui/src/config/save.ts'
import type { Prng } from '../harness/prng.ts'
import type { Event } from './events.ts'
import type { Run } from './run.ts'
import type { Week } from './week.ts'

/** Each is a field and the text that someone types for it. */
const MISTYPED = [
  ['checkout', 'flase'],
  ['checkout', '"false"'],
  ['chekout', 'false'],
  ['sale', 'yes'],
  ['sale', '1'],
  ['discount', '25%'],
  ['discount', '250'],
] as const
/** The errors of an outage. After any other, the cluster or the tool has seen the request. */
const TRANSIENT = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED', 'UNAUTHENTICATED']

type Typo<Result> = (week: Week, field: string, text: string) => Promise<Result>

export const TYPOS: Readonly<Record<string, Event>> = {
  'typo in config set': inCli((week, field, text) =>
    week.quorate('ann', `config set shop/ ${field}=${text}`),
  ),
  'typo in put': inCli((week, field, text) => week.quorate('ann', `put shop/${field} ${text}`)),
  'typo in txn': inCli((week, field, text) =>
    week.quorate('ann', 'txn', { stdin: `\nput shop/${field} ${JSON.stringify(text)}\n\n\n` }),
  ),
  'typo in import': inCli((week, field, text) =>
    week.quorate('ann', `import ${fileOf(week, { [field]: parsed(text) })} shop/`),
  ),
  'typo in push': inCli((week, field, text) => {
    const file = fileOf(week, { ...week.file, [field]: parsed(text) })
    return week.quorate('ci', `config push shop/ ${file} --yes --overwrite banner`)
  }),
  'typos in config.set': inCalls(async ({ deployment }, field, text) => {
    const { shop } = await import(join(deployment.dir, 'v1/quorate.config.ts'))
    return deployment.clients.ann.config(shop).set({ [field]: parsed(text) })
  }),
  'typos in q.put': inCalls(({ deployment }, field, text) =>
    deployment.clients.ann.put(`shop/${field}`, text),
  ),
  'typos in the dashboard': inCalls(async ({ deployment: { clients } }, name, text) => {
    const revision = (await clients.ann.get(`shop/${name}`))?.revision ?? 0n
    return saveFields(clients.ann, 'shop/', [{ name, text, revision }], 'A typo').catch((error) => {
      // A conflict with another writer is a plain Error.
      throw error instanceof QuorateError ? error : new QuorateError('UNAVAILABLE', error.message)
    })
  }),
  'typos in the HTTP API': inCalls(async ({ deployment, signal }, field, text) => {
    const { ok, status } = await fetch(`${deployment.url}/v3/kv/put`, {
      method: 'POST',
      headers: { authorization: `Bearer ${deployment.apiKeys.ann}` },
      body: JSON.stringify({ key: btoa(`shop/${field}`), value: btoa(text) }),
      signal,
    })
    if (!ok) throw new QuorateError(status === 400 ? 'INVALID_ARGUMENT' : 'UNAVAILABLE', 'rejected')
  }),
}

/** Makes one typo, and repeats it until the command succeeds or its error names the field. */
function inCli(run: Typo<{ code: number | null; output: string }>): Event {
  return async (week, prng) => {
    const [field, text] = prng.pick(MISTYPED)
    await week.until(`a response to ${field}=${text}`, async () => {
      const { code, output } = await run(week, field, text)
      return code === 0 || output.includes(field)
    })
  }
}

/** Makes every typo. */
function inCalls(call: Typo<unknown>): Event {
  return async (week, prng) => {
    const results = []
    for (const [field, text] of prng.shuffle(MISTYPED))
      results.push(`${field}=${text} ${await answer(week, () => call(week, field, text))}`)
    week.log(results.join(', '))
  }
}

/** Repeats a call during an outage. Returns "accepted" or the error's code. */
export function answer(run: Run, call: () => Promise<unknown>): Promise<string> {
  return run.until(`a response to ${call}`, () =>
    call().then(
      () => 'accepted',
      (error) => {
        if (!(error instanceof QuorateError)) throw error
        return TRANSIENT.includes(error.code) ? undefined : error.code
      },
    ),
  )
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

function fileOf({ deployment }: Week, values: object): string {
  writeFileSync(join(deployment.dir, 'typo.json'), JSON.stringify(values))
  return '../typo.json'
}

const FLOOD_CALLS = 200

/** Mallory may write `blog/` and the shop's banner, and nothing else. */
const ATTACKS: Readonly<Record<string, (q: Client, week: Week) => Promise<unknown>>> = {
  put: (q) => q.put('shop/currency', '"GBP"'),
  delete: (q) => q.delete({ prefix: 'shop/' }),
  'transaction with her own key': (q) =>
    q.txn().then(op.put('shop/banner', '"Hi"'), op.delete('shop/checkout')).commit(),
  rollback: async (q) => q.rollback({ prefix: 'shop/' }, (await q.put('blog/a', '')).revision - 1n),
  schema: (q) => q.delete('_quorate/schemas/shop/'),
  'push record': (q) => q.delete('_quorate/pushes/shop/'),
  async 'lease on the kill switch'(q) {
    const { ID: lease } = await q.call(rpc.LeaseGrant, { TTL: 2n })
    return q.call(rpc.Put, { key: Buffer.from('shop/checkout'), lease, ignore_value: true })
  },
  'cache lifetime': (q) => q.call(rpc.SetCacheLifetime, { lifetime_ms: 60_000 }),
  "the app's user": (q) => q.call(rpc.UserDelete, { name: 'app' }),
  "the app's role": (q) => q.call(rpc.RoleDelete, { role: 'app' }),
  alarm: (q) => q.call(rpc.Alarm, { action: 'ACTIVATE', alarm: 'CORRUPT' }),
  'binary banner': (q) => q.put('shop/banner', Uint8Array.of(0xff, 0)),
  'nested banner': (q) => q.put('shop/banner', '['.repeat(50_000)),
  'padded banner': (q) => q.put('shop/banner', `"<p>Open for orders</p>"${' '.repeat(100_000)}`),
  async flood(q) {
    await q.put('blog/large', 'x'.repeat(50_000))
    const refresh = { key: Buffer.from('blog/large'), serializable: true, quorate_cache: {} }
    await Promise.allSettled(Array.from({ length: FLOOD_CALLS }, () => q.call(rpc.Range, refresh)))
  },
}

export async function attack(week: Week, prng: Prng): Promise<void> {
  const { mallory } = week.deployment.clients
  for (const [name, call] of prng.shuffle(Object.entries(ATTACKS)))
    week.log(`mallory: ${name}: ${await answer(week, () => call(mallory, week))}`)
}
