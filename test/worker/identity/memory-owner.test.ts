import { expect, test } from 'vitest'
import { memoryOwner } from '../../../src/worker/context/memory-owner.ts'
import { b64 } from '../../harness/encoding.ts'
import { authDeployment, withToken } from '../deployment.ts'

const NETWORK = '192.0.2.1'
const ownerForToken = (token: string, cluster = 'default') =>
  memoryOwner(
    { target: { cluster, member: null }, network: NETWORK, authRequired: true },
    { token, verified: null },
  )

test("all of a user's tokens draw from one share", async () => {
  const { d, root } = await authDeployment()
  const tokens = [root, await d.login('root', 'rootpw')]
  for (const token of tokens) await d.ok('/v3/kv/range', { key: b64('k') }, withToken(token))
  const owner = { cluster: 'default', principal: 'user root' }
  expect(tokens.map((token) => ownerForToken(token))).toEqual([owner, owner])
  expect(ownerForToken(root, 'other')).toEqual({ cluster: '', principal: NETWORK })
})

test("forged tokens draw from their network's share", async () => {
  const { d } = await authDeployment()
  await d.errorMessage('/v3/kv/range', { key: b64('k') }, withToken('invented.1'))
  expect(ownerForToken('invented.1')).toEqual({ cluster: '', principal: NETWORK })
})
