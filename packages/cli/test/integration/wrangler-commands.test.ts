/**
 * Finds the Wrangler commands in the documentation and in messages. Runs them with real Wrangler in
 * an app's folder, against a mock of the Cloudflare API.
 */
// @module-tag release
import { execFile, execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { root } from '../../../../test/harness/processes.ts'
import { projectFindings } from '../../src/doctor/project.ts'
import { wranglerCommand } from '../../src/project/wrangler.ts'
import { serve } from '../run.ts'

/** Commands that change nothing in an account, and words that follow "wrangler" in a sentence. */
const IGNORED = /^wrangler (dev|deploy --dry-run|types|whoami|and|cannot|configuration|is|warns)\b/

/** The commands that are meant for the Worker in the current folder. All others are for Quorate. */
const FOR_THE_FOLDER: Readonly<Record<string, readonly string[]>> = {
  'docs/getting-started/workers.md': ['deploy'],
  'docs/guides/deploying.md': ['deploy', 'secret put SECRET'],
  'docs/guides/environments.md': ['deploy'],
  'docs/reference/cli.md': ['deploy --env staging'],
  'packages/cli/src/commands/config.ts': ['deploy --env staging'],
  'packages/cli/src/init/scripts.ts': ['deploy'],
}

const PATHS = ['*.md', 'docs/*.json', 'src/*', 'packages/*/src/*', 'packages/cli/template/*']
const sources = execFileSync('git', ['grep', '-Il', '--untracked', 'wrangler', '--', ...PATHS], {
  cwd: root,
  encoding: 'utf8',
})
  .split('\n')
  .filter((file) => file !== '' && !/^\.changeset\/|CHANGELOG\.md$/.test(file))
  .map((file) => ({ file, source: printedText(file) }))

/** Returns code without its comments, or Markdown with each command on one line. */
function printedText(file: string): string {
  const source = readFileSync(join(root, file), 'utf8').replace(/QUORATE_\w+|<secret>/g, 'SECRET')
  if (!file.endsWith('.md')) return source.replace(/^\s*(\/\/|\/?\*).*/gm, '')
  return source.replace(/\\\n|`(npx\s+)?wrangler\s[^`]*`/g, (span) => span.replace(/[\\\s]+/g, ' '))
}

const found = sources
  .flatMap(({ file, source }) =>
    [...source.matchAll(/\bwrangler(?:@\S+)? +([a-z$-][^`'")#\n]*)/g)].map(([, args = '']) => ({
      file,
      command: `wrangler ${args.trim()}`,
      isComputed: args.includes('${'),
      isForFolder: FOR_THE_FOLDER[file]?.includes(args.trim()) ?? false,
    })),
  )
  .filter(({ command }) => !IGNORED.test(command))

function fixedCommands(isForFolder: boolean): string[] {
  const matches = found.filter((item) => !item.isComputed && item.isForFolder === isForFolder)
  return [...new Set(matches.map(({ command }) => command))]
}

/** The second argument of each call of `wranglerCommand`. Undefined unless it is a literal. */
const builtCommands = sources.flatMap(({ source }) =>
  [...source.matchAll(/(?<!function )wranglerCommand\((?:\s*\w+,\s*'(.*?)')?/g)].map((m) => m[1]),
)

/** Creates an app in which each environment has an account of its own. */
function createApp(settings: object = {}): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-app-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  const config = {
    name: 'app',
    main: 'index.js',
    compatibility_date: '2026-09-30',
    workers_dev: false,
    account_id: 'top',
    tail_consumers: [{ service: 'only-for-the-app' }],
    env: { staging: { account_id: 'staging' }, production: { account_id: 'production' } },
    ...settings,
  }
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify(config))
  writeFileSync(
    join(dir, 'index.js'),
    "export default { fetch: () => new Response('only-for-the-app') }",
  )
  return dir
}

const metadata = { created_on: '2026-12-01T00:00:00Z', source: 'wrangler' }
/** Has the fields of every response that Wrangler reads before it makes its change. */
const RESULT = {
  id: 'v1',
  metadata,
  resources: { bindings: [], script: {}, script_runtime: {} },
  items: [{ id: 'v1', metadata }],
  default_environment: { script: { last_deployed_from: 'wrangler' } },
  deployments: ['v2', 'v1'].map((version_id) => ({
    ...metadata,
    versions: [{ version_id, percentage: 100 }],
  })),
}

/**
 * Runs a command up to its first change or download, which the API rejects. Returns that request's
 * body, and its target as `<account>/<Worker>` or `<account>/r2`.
 */
async function run(command: string, CLOUDFLARE_ENV?: string, dir = createApp()) {
  const changes: { target: string; body: string }[] = []
  const api = await serve(async (request, response) => {
    const { method, url = '' } = request
    const body = await text(request)
    const isChange = method !== 'GET' || url.includes('/objects/')
    const target = url.replace(/^\/accounts\/(\w+)\/(?:workers\/\w+\/)?([\w-]+).*/, '$1/$2')
    if (isChange) changes.push({ target, body })
    const result = url.endsWith('/secrets') ? [] : RESULT
    response.writeHead(isChange ? 400 : 200, { 'content-type': 'application/json' })
    response.end(JSON.stringify({ success: !isChange, errors: [], result }))
  })
  const env = {
    PATH: `${join(root, 'node_modules/.bin')}:${process.env.PATH}`,
    HOME: dir,
    CI: 'true',
    CLOUDFLARE_ENV,
    CLOUDFLARE_API_BASE_URL: api,
    CLOUDFLARE_API_TOKEN: 'unused',
    WRANGLER_HIDE_BANNER: 'true',
    WRANGLER_SEND_METRICS: 'false',
    WRANGLER_SEND_ERROR_REPORTS: 'false',
  }
  const line = command.replace('npx ', '').replace('<name>', 'quorate').replace('<key>', 'key')
  const output = await new Promise<string>((done) =>
    execFile('sh', ['-c', `echo value | ${line}`], { cwd: dir, env }, (_, out, err) =>
      done(out + err),
    ),
  )
  if (changes[0] === undefined) throw new Error(`"${line}" changed nothing:\n${output}`)
  return changes[0]
}

test.each(fixedCommands(false))('%s acts on Quorate', async (command) => {
  const name = command.startsWith('wrangler r2 ') ? 'r2' : 'quorate'
  const [top, staging] = await Promise.all([run(command), run(command, 'staging')])
  expect([top.target, staging.target]).toEqual([`top/${name}`, `staging/${name}`])
  expect(top.body).not.toContain('only-for-the-app')
  // Busy members would keep their code for five minutes.
  expect(top.body).not.toContain('"deferred"')
})

test.each(fixedCommands(true))("%s acts on the folder's Worker", async (command) => {
  const environment = /--env (\w+)/.exec(command)?.[1] ?? 'staging'
  expect((await run(command, 'staging')).target).toBe(`${environment}/app-${environment}`)
})

test.each(builtCommands)("the CLI's %s keeps the environment that the CLI used", async (args) => {
  const targets = ['', 'staging'].map(async (environment) => {
    const command = wranglerCommand({ name: 'quorate', environment }, String(args))
    const { target, body } = await run(command, 'production')
    expect(body).not.toMatch(/only-for-the-app|"deferred"/)
    return target
  })
  expect(await Promise.all(targets)).toEqual(['top/quorate', 'staging/quorate'])
})

const vars = { QUORATE_ROOT_PASSWORD: 'exposed' }

test.each([
  ['', 'top/app', { vars }],
  ['staging', 'own/shop', { env: { staging: { name: 'shop', account_id: 'own', vars } } }],
  ['staging', 'top/app-staging', { vars, env: undefined }],
])('doctor --env "%s" moves a secret to %s', async (environment, target, settings) => {
  const dir = createApp(settings)
  const findings = await projectFindings(dir, undefined, environment)
  const [command = ''] = findings.flatMap(({ advice }) => advice?.match(/npx wrangler .*/) ?? [])
  expect((await run(command, 'production', dir)).target).toBe(target)
})

test('the search finds commands, and no other code computes one', () => {
  expect(fixedCommands(false)).toContain('wrangler tail <name>')
  expect(builtCommands).toContain('secret put SECRET')
  expect(found.filter(({ isComputed }) => isComputed).map(({ file }) => file)).toEqual([
    // An error that quotes a failed command.
    'packages/cli/src/deploy/worker.ts',
    // Tested above.
    'packages/cli/src/doctor/project.ts',
    // Another such error, and `wranglerCommand`.
    'packages/cli/src/project/wrangler.ts',
    'packages/cli/src/project/wrangler.ts',
  ])
})
