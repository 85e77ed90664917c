/** Whoever copies the commands of the documentation into a shell gets what it says. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { etcdProgram } from '../../etcd/build.ts'
import { b64 } from '../../harness/encoding.ts'
import { root, start, temporaryDir, waitFor, waitForUrl } from '../../harness/processes.ts'

/** They start or install something, or are nobody's to copy. */
const LEFT_OUT = /^npm |^git clone |quorate d(?:ev|eploy)|wrangler/
/** They go on until they are stopped, and say what has changed. */
const ENDLESS = /quorate tail|etcdctl watch|curl -N|new WebSocket/
/** From here on a page has what was recorded, or what program.test.ts of packages/cli takes. */
const RECORDED = '<!-- From here on'
/**
 * `curl` succeeds with any answer: here a refusal is a failure. What this repository has is called
 * as it is, without npx. etcdctl is always the pinned release, whatever is on the PATH.
 */
const SHELL = `set -euo pipefail
curl() { command curl -sS --fail-with-body "$@"; }
quorate() { node ${join(root, 'packages/cli/bin/quorate.js')} "$@"; }
npx() { "$@"; }
etcdctl() { '${etcdProgram('etcdctl')}' "$@"; }
`

/** Neither program may time out on a busy machine. `quorate` reads etcdctl's variables too. */
const ENV = { ...process.env, ETCDCTL_COMMAND_TIMEOUT: '60s', ETCDCTL_DIAL_TIMEOUT: '60s' }

async function bash(code: string, options: { cwd: string; env: typeof process.env }) {
  return (await promisify(execFile)('bash', ['-c', code], options)).stdout
}

function blocksOf(page: string): string[] {
  const text = readFileSync(join(root, 'docs', page), 'utf8').split(RECORDED)[0] ?? ''
  return [...text.matchAll(/^```sh\n(.*?)^```/gms)].map(([, code]) => code ?? '')
}

function commandsOf(page: string): string[] {
  return blocksOf(page).filter((code) => !LEFT_OUT.test(code))
}

/** Each line by itself, where some of a block go on for ever. */
function linesOf(page: string): string[] {
  return commandsOf(page).flatMap((code) => code.trim().split('\n'))
}

test.concurrent('commands of the documentation do what it says', async ({ onTestFinished }) => {
  const dir = temporaryDir(onTestFinished)
  const started = start(['--port', '0', '--data-dir', join(dir, 'data')], { direct: true })
  const url = await waitForUrl(started)
  const host = new URL(url).host
  const put = (key: string, value: string) =>
    fetch(`${url}/v3/kv/put`, {
      method: 'POST',
      body: JSON.stringify({ key: b64(key), value: b64(value) }),
    })
  // cli.md looks at it as it was at revision 17.
  for (let i = 0; i < 20; i++) await put('flags/beta', String(i))
  const env = { ...ENV, QUORATE_ENDPOINTS: host, ETCDCTL_ENDPOINTS: host, EDITOR: 'true' }
  const options = { cwd: dir, env }
  const here = (code: string) => SHELL + code.replaceAll('127.0.0.1:2379', host)

  const whole = [
    'getting-started/quickstart.md',
    'reference/http.md',
    'guides/operations.md',
    'guides/backup.md',
  ].flatMap(commandsOf)
  const all = [...whole, ...['reference/cli.md', 'guides/etcd-clients.md'].flatMap(linesOf)]
  const endless = all.filter((code) => ENDLESS.test(code))
  expect(endless).toHaveLength(5)
  expect(all.length).toBeGreaterThan(endless.length + 18)
  const said = endless.map((code) => {
    const child = spawn('bash', ['-c', here(code)], { ...options, detached: true })
    onTestFinished(() => endGroup(child))
    let output = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
    return () => output
  })

  let text = ''
  for (const code of all.filter((one) => !endless.includes(one)))
    text += `${await bash(here(code), options)}\n`
  expect(text).toContain('flags/dark\non\n')
  expect(text).toContain('"value":"YmFy"')
  expect(text).toContain('Cluster restored begins at revision')
  expect(text).toContain('-15\n+19\n')

  // Each hears of a change, if it is there by then.
  const heard = await waitFor(async () => {
    for (const key of ['foo', 'flags/dark']) await put(key, 'changed')
    return said.every((output) => /changed|Y2hhbmdlZA==/.test(output()))
  }, 60_000)
  expect(heard).toBe(true)
})

test.concurrent('so do those for a deployment with a password, and by TLS', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const password = 'of-the-owner'
  const args = ['--port', '0', '--members', '1', '--auto-tls', '--data-dir', join(dir, '.quorate')]
  const url = await waitForUrl(
    start(args, { direct: true, env: { QUORATE_ROOT_PASSWORD: password } }),
  )
  const certificate = join(dir, '.quorate/tls/cert.pem')
  const env = {
    ...ENV,
    CURL_CA_BUNDLE: certificate,
    // Not ETCDCTL_CACERT: etcdctl rejects a flag that is also set in the environment.
    QUORATE_CACERT: certificate,
    ETCDCTL_USER: `root:${password}`,
  }
  let token = ''
  const run = (code: string): Promise<string> => {
    const here = code
      .replaceAll(/https:\/\/(?:<worker>|127\.0\.0\.1:2379)/g, url)
      .replaceAll('…', password)
      .replaceAll('<token>', token)
    return bash(SHELL + here, { cwd: dir, env })
  }
  const [deployed = ''] = blocksOf('guides/deploying.md').filter((code) =>
    code.includes('curl -u root'),
  )
  const [make = '', logIn = '', put = ''] = deployed.match(/^curl .*$/gm) ?? []
  expect(await run(make)).toContain('"state":"ready"')
  token = JSON.parse(await run(logIn)).token
  expect(await run(put)).toContain('"revision":"2"')

  const [moved = ''] = blocksOf('guides/self-hosting.md').filter((code) =>
    code.includes('--endpoints https://<worker>'),
  )
  const [toYourMachines = ''] = moved.match(/^quorate --endpoints .*$/m) ?? []
  await run(toYourMachines)
  expect(await run('quorate snapshot status moved.db -w json')).toContain('"revision":2')

  const [tls = ''] = blocksOf('guides/etcd-clients.md').filter((code) =>
    code.includes('--auto-tls\n'),
  )
  const [, byClient = '', byCurl = ''] = tls.split('\n')
  expect(await run(byClient)).toBe('OK\n')
  expect(await run(byClient.replace('etcdctl', 'quorate'))).toBe('OK\n')
  expect(await run(byCurl)).toContain('"etcdserver"')
})

/** The shell, and what it has started. */
function endGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL')
  } catch {
    // It has ended by itself.
  }
}
