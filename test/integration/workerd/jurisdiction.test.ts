import { expect, test } from 'vitest'
import { sharedCluster } from '../../harness/shared-deployment.ts'

test('workerd rejects a cluster in a jurisdiction instead of creating it elsewhere', async () => {
  const url = `${(await sharedCluster()).url}-eu`
  const response = await fetch(url, { method: 'POST', body: '{"jurisdiction":"eu"}' })
  expect(await response.text()).toContain('Jurisdictions work only on Cloudflare')
  expect(response.headers.get('quorate-reason')).toBe('noJurisdictionSupport')
  expect(await (await fetch(url)).text()).toContain('does not exist')
})
