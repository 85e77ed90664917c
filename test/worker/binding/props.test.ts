/** Invalid binding props must never widen access. */
// @module-tag slow
import { expect, test, vi } from 'vitest'
import { Code } from '../../../src/errors/index.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { bindingScope, callViaBinding } from '../../../src/worker/binding/binding.ts'
import { ports } from '../../../src/worker/edge.ts'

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

test('a read-only binding cannot write, and has its own cache entries', async () => {
  const app = { ports, env, ctx: { waitUntil() {} }, props: { user: 'app' } }
  const preview = { ...app, props: { user: 'app', readOnly: true } }
  const put = await callViaBinding(preview, RPCS.Put.id, Uint8Array.of(10, 1, 98))
  expect(put).toMatchObject({ reason: 'readOnlyBinding', unknown: false })
  expect(bindingScope(preview)).not.toBe(bindingScope(app))
})
