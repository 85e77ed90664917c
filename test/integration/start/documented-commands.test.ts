/** Whoever copies the commands of the documentation into a shell gets what it says. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { address, root, start, temporaryDir, waitFor } from '../../harness/processes.ts'

/** They start or install something, or are nobody's to copy. */
const LEFT_OUT = /^npm |quorate d(?:ev|eploy)|wrangler/
/** They go on until they are stopped, and say what has changed. */
const ENDLESS = /quorate tail|etcdctl watch|curl -N|new WebSocket/
/** From here on a page has what was recorded, or what program.test.ts of packages/cli takes. */
const RECORDED = '<!-- From here on'
/**
 * `curl` succeeds with any answer: here a refusal is a failure. What this repository has is called
 * as it is, without npx; and without an etcdctl `quorate` takes the same commands.
 */
const SHELL = `set -euo pipefail
curl() { command curl -sS --fail-with-body "$@"; }
quorate() { node ${join(root, 'packages/cli/bin/quorate.js')} "$@"; }
npx() { "$@"; }
etcdctl() { if type -P etcdctl > /dev/null; then command etcdctl "$@"; else quorate "$@"; fi; }
`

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

test('commands of the documentation do what it says', async () => {
  const dir = temporaryDir(onTestFinished)
  const started = start(['--port', '0', '--data-dir', join(dir, 'data')])
  const url = await address(started)
  const host = new URL(url).host
  const put = (key: string, value: string) =>
    fetch(`${url}/v3/kv/put`, {
      method: 'POST',
      body: JSON.stringify({ key: btoa(key), value: btoa(value) }),
    })
  // cli.md looks at it as it was at revision 17.
  for (let i = 0; i < 20; i++) await put('flags/beta', String(i))
  const env = { ...process.env, QUORATE_ENDPOINTS: host, ETCDCTL_ENDPOINTS: host, EDITOR: 'true' }
  const options = { cwd: dir, env }
  const here = (code: string) => SHELL + code.replaceAll('127.0.0.1:2379', host)

  const whole = ['start.md', 'http.md', 'operations.md', 'backup.md'].flatMap(commandsOf)
  const all = [...whole, ...['cli.md', 'grpc.md'].flatMap(linesOf)]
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

  const text = all
    .filter((one) => !endless.includes(one))
    .map((code) => execFileSync('bash', ['-c', here(code)], { ...options, encoding: 'utf8' }))
    .join('\n')
  expect(text).toContain('flags/dark\non\n')
  expect(text).toContain('"value":"YmFy"')
  expect(text).toContain('Cluster by-hand begins at revision')
  expect(text).toContain('-15\n+19\n')

  // Each hears of a change, if it is there by then.
  const heard = await waitFor(async () => {
    for (const key of ['foo', 'flags/dark']) await put(key, 'changed')
    return said.every((output) => /changed|Y2hhbmdlZA==/.test(output()))
  }, 30_000)
  expect(heard).toBe(true)
})

test('so do those for a deployment with a password, and by TLS', async () => {
  const dir = temporaryDir(onTestFinished)
  const password = 'of-the-owner'
  const args = ['--port', '0', '--members', '1', '--auto-tls', '--data-dir', join(dir, '.quorate')]
  const url = await address(start(args, { env: { QUORATE_ROOT_PASSWORD: password } }))
  const certificate = join(dir, '.quorate/tls/cert.pem')
  const env = {
    ...process.env,
    CURL_CA_BUNDLE: certificate,
    ETCDCTL_CACERT: certificate,
    ETCDCTL_USER: `root:${password}`,
  }
  let token = ''
  const run = (code: string): string => {
    const here = code
      .replaceAll(/https:\/\/(?:<worker>|127\.0\.0\.1:2379)/g, url)
      .replaceAll('…', password)
      .replaceAll('<token>', token)
    return execFileSync('bash', ['-c', SHELL + here], { cwd: dir, env, encoding: 'utf8' })
  }
  const [deployed = ''] = blocksOf('deploy.md').filter((code) => code.includes('curl -u root'))
  const [make = '', logIn = '', put = ''] = deployed.match(/^curl .*$/gm) ?? []
  expect(run(make)).toContain('"state":"ready"')
  token = JSON.parse(run(logIn)).token
  expect(run(put)).toContain('"revision":"2"')

  const [moved = ''] = blocksOf('own-machines.md').filter((code) => code.includes('<worker>'))
  const [toYourMachines = ''] = moved.match(/^.*# to your machines$/m) ?? []
  run(toYourMachines)
  expect(run('quorate snapshot status moved.db -w json')).toContain('"revision":2')

  const [tls = ''] = blocksOf('grpc.md').filter((code) => code.includes('--auto-tls\n'))
  const [, byClient = '', byCurl = ''] = tls.split('\n')
  expect(run(byClient)).toBe('OK\n')
  expect(run(byCurl)).toContain('"etcdserver"')
})

/** The shell, and what it has started. */
function endGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL')
  } catch {
    // It has ended by itself.
  }
}
