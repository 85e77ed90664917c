/** The commands and URLs in the start banner work as printed. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { launch, start, temporaryDir, waitForUrl } from '../../harness/processes.ts'

async function startCluster(...flags: readonly string[]) {
  // The space tests the banner's shell quoting.
  const dir = join(temporaryDir(onTestFinished), 'my data')
  const args = ['--port', '0', '--data-dir', dir, '--members', '1', ...flags]
  const started = start(args, { direct: true })
  const url = await waitForUrl(started)
  return { url, banner: started.output() }
}

test.each(['--separate', '--auto-tls'])('the example works with %s', async (flag) => {
  const { url, banner } = await startCluster(flag)
  const commands = banner.match(/^ {2}npx quorate (?:.*\\\n)*.*$/gm) ?? []
  const shell = launch('sh', ['-ec', commands.join('\n')], { QUORATE_COMMAND_TIMEOUT: '60s' })
  expect(await shell.exited, shell.output()).toBe(0)
  expect(shell.output()).toBe(`Target: ${url}\nOK\nhello\nworld\n`)
})

test('the URLs of the cluster and its members lead a browser to the dashboard', async () => {
  const { url, banner } = await startCluster()
  const [, member] = /^ {2}m1 .* (http\S+)/m.exec(banner) ?? []
  for (const base of [url, member]) {
    const page = await fetch(`${base}/`, { headers: { accept: 'text/html' } })
    expect([page.url, page.status]).toEqual([`${base}/ui`, 200])
    expect(await page.text()).toContain('<title>')
    const plain = await fetch(`${base}/`)
    expect([plain.status, await plain.text()]).toEqual([404, '404 page not found\n'])
  }
})
