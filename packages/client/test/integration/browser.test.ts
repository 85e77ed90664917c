/** The client in a real browser: calls, watches and locks from a cross-origin page. */
// @module-tag release
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { launchBrowser } from '../../../../test/harness/browser.ts'
import { copyOfRepository, npmBuild } from '../../../../test/harness/repository.ts'
import { testCluster } from '../../src/testing/index.ts'

const root = copyOfRepository()

beforeAll(() => {
  npmBuild(root)
  // `testCluster` looks for the package `quorate` from the working directory.
  process.chdir(root)
})

const PAGE = `import { connect } from ${JSON.stringify(fileURLToPath(new URL('../../src/index.ts', import.meta.url)))}
const q = connect({ url: new URLSearchParams(location.search).get('cluster') })
const watcher = await q.watch('greeting')
await using lock = await q.lock('page')
await q.put('greeting', 'Hello from a page', { if: lock.guard() })
for await (const { entry } of watcher) {
  document.body.textContent = entry.text()
  break
}
`

test('a page reads, writes, watches and locks', async () => {
  const { outputFiles } = await build({
    stdin: { contents: PAGE, resolveDir: root },
    ...{ bundle: true, format: 'esm', target: 'es2022', write: false },
  })
  const server = createServer((_, response) => {
    response.setHeader('content-type', 'text/html')
    response.end(`<!doctype html><body><script type="module">${outputFiles[0]?.text}</script>`)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await using cluster = await testCluster()
  const chrome = await launchBrowser()
  onTestFinished(() => chrome.close())
  const page = await chrome.newPage()
  const { port } = server.address() as AddressInfo
  await page.goto(`http://127.0.0.1:${port}/?cluster=${encodeURIComponent(cluster.url)}`)
  await page.getByText('Hello from a page').waitFor()
  expect(await cluster.connect().get('greeting').text()).toBe('Hello from a page')
})
