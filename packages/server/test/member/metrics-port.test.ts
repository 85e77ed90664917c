/** The ports of `quorate etcd --listen-metrics-urls`. */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, get } from 'node:http'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serveMetrics } from '../../src/member/metrics.ts'

test('a client that pipelines requests does not queue them ahead of a probe', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'metrics-'))
  const [socketPath, path] = [join(dir, 'worker'), join(dir, 'port')]
  const paths: unknown[] = []
  const worker = createServer(({ url }, response) => {
    paths.push(url)
    if (url === '/livez') response.end()
  })
  await once(worker.listen(socketPath), 'listening')
  const urls = [{ text: '', isSecure: false, address: { path } }]
  const log = Object.assign(() => {}, { line: () => {} })
  await serveMetrics(urls, socketPath, expect.unreachable, log)
  const greedy = connect(path)
  onTestFinished(() => {
    greedy.destroy()
    worker.close().closeAllConnections()
    rmSync(dir, { recursive: true })
  })
  greedy.write('GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(20))
  await once(worker, 'request')
  await once(get({ socketPath: path, path: '/livez', agent: false }), 'response')
  expect(paths).toEqual(['/metrics', '/livez'])
})
