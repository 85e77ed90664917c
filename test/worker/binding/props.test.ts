/** Invalid binding props or `createQuorate` options must never widen access. */
import { expect, test, vi } from 'vitest'
import { Code } from '../../../src/errors/index.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { callViaBinding } from '../../../src/worker/binding/binding.ts'
import { createQuorate } from '../../../src/worker/embedded.ts'

vi.mock('cloudflare:workers', () => ({
  waitUntil: () => {},
  DurableObject: class {},
  WorkerEntrypoint: class {},
}))

const env = { MEMBERS: { idFromName: (name: string) => name } } as never

const INVALID: readonly (readonly [unknown, RegExp])[] = [
  [{ user: 'root', prefx: 'a/' }, /unknown field "prefx". Valid fields: user, cluster, prefix/],
  [{ constructor: 'a/' }, /unknown field "constructor"/],
  [{ props: { prefix: 'a/' } }, /unknown field "props"/],
  ...[undefined, null, '', 5, ['a/']].map((prefix) => [{ prefix }, /prefix must be/] as const),
  ...[undefined, null, 'true', 0].map((readOnly) => [{ readOnly }, /readOnly must be/] as const),
  ...[null, '', 5].map((user) => [{ user }, /user must be/] as const),
  ...[null, '', 'A/b'].map((cluster) => [{ cluster }, /cluster must be/] as const),
  ...[null, 'a/', [], new Map()].map((props) => [props, /expected a plain object/] as const),
]

test.each(INVALID)('a binding with the props %o calls no member', async (props, text) => {
  const client = vi.fn()
  const binding = { ports: { client }, env: {}, ctx: {}, props } as never
  expect(await callViaBinding(binding, 1, Uint8Array.of(10, 1, 98))).toEqual({
    code: Code.PermissionDenied,
    text: expect.stringMatching(text),
    reason: 'forbidden',
    unknown: false,
  })
  expect(client).not.toHaveBeenCalled()
})

test.each(INVALID)('createQuorate rejects the options %o', (options, text) => {
  expect(() => createQuorate(env, options as never)).toThrow(TypeError)
  expect(() => createQuorate(env, options as never)).toThrow(text)
})

test('an embedded read-only binding cannot write, and has its own cache entries', async () => {
  const app = createQuorate(env, { user: 'app' }).binding
  const preview = createQuorate(env, { user: 'app', readOnly: true }).binding
  const put = await preview.call(RPCS.Put.id, Uint8Array.of(10, 1, 98))
  expect(put).toMatchObject({ reason: 'readOnlyBinding', unknown: false })
  expect(await preview.scope()).not.toBe(await app.scope())
})

test('createQuorate accepts only the files of a dashboard', () => {
  const dashboard = { '/ui': { type: 'text/html', body: '' } }
  for (const wrong of [true, null, '/ui', {}, { dashboard }, { ...dashboard, '/ui/app.js': null }])
    expect(() => createQuorate(env, { dashboard: wrong as never })).toThrow(/dashboard must be/)
  createQuorate(env, { dashboard })
  createQuorate(env, { dashboard: undefined })
})

test('createQuorate validates its path and environment', () => {
  for (const path of ['quorate', '/quorate/', '/', 5, null])
    expect(() => createQuorate(env, { path: path as never })).toThrow(/path must be/)
  for (const wrong of [undefined, { prefix: 'a/' }])
    expect(() => createQuorate(wrong as never)).toThrow(/env.MEMBERS is missing/)
  createQuorate(env, { path: '/a/b', prefix: 'a/' })
  createQuorate(env, { path: undefined, user: undefined, cluster: undefined })
})

test("an embedded cluster reads the Access identity from the request's ctx", async () => {
  const vars = { QUORATE_ROOT_PASSWORD: 'the password', QUORATE_ACCESS_AUD: 'tag' }
  const quorate = createQuorate(Object.assign(vars, env), { path: '/quorate' })
  const access = { aud: 'tag', getIdentity: async () => ({ email: 'ann@example.com' }) }
  const userOf = async (ctx?: object) => {
    const response = await quorate.fetch(new Request('https://app.example/quorate/version'), ctx)
    return response.headers.get('quorate-access-user')
  }
  expect([await userOf({ access }), await userOf()]).toEqual(['ann@example.com', null])
})
