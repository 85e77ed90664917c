/** `quorate init` adds its configuration and leaves everything else unchanged. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { projectFindings } from '../src/doctor/project.ts'
import { programWith } from '../src/program.ts'
import { findConfig, listAt } from '../src/project/config.ts'
import { environmentOf } from '../src/project/environment.ts'
import * as prompts from '../src/prompt.ts'

function createProject(files: Readonly<Record<string, string>>): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true })
    writeFileSync(join(dir, name), text)
  }
  vi.spyOn(process, 'cwd').mockReturnValue(dir)
  vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => void vi.restoreAllMocks())
  return dir
}

async function init(...args: readonly string[]): Promise<void> {
  await (await programWith('init')).parseAsync(['init', ...args], { from: 'user' })
}

const printed = () => String(vi.mocked(process.stdout.write).mock.lastCall?.[0])

const MINIMAL_TOML = 'name = "app" # mine\nmain = "index.ts"\n'
const existingBinding = { binding: 'ROOMS', service: 'rooms' }

test('shows how to keep the tests of a Workers Vitest project running', async () => {
  const manifest = { devDependencies: { '@cloudflare/vitest-plugin': '*' } }
  createProject({ 'wrangler.toml': MINIMAL_TOML, 'package.json': JSON.stringify(manifest) })
  await init('--yes')
  expect(printed()).toContain('miniflare: { workers: [await testWorker()] },')
})

test('edits the target of a symbolic link, and keeps the link', async () => {
  const dir = createProject({ 'shared.toml': MINIMAL_TOML })
  symlinkSync('shared.toml', join(dir, 'wrangler.toml'))
  await init('--yes')
  expect(readFileSync(join(dir, 'shared.toml'), 'utf8')).toContain('QuorateBinding')
})

/** Its date needs the flag `rpc`. */
const OLD_TOML = `compatibility_date = "2024-01-01"\n${MINIMAL_TOML}`

test.each([
  ['wrangler.toml', OLD_TOML],
  [
    'wrangler.toml',
    `${OLD_TOML}\nservices = [\n  { binding = "ROOMS", service = "rooms" }, # [x]\n]\n[vars]\nA = "[]"\n`,
  ],
  ['wrangler.toml', `${OLD_TOML}services = [{ binding = "ROOMS", service = "rooms" }]\n`],
  ['wrangler.toml', `${OLD_TOML}previews = { services = [] }\n`],
  ['wrangler.toml', `${OLD_TOML}[[services]]\nbinding = "ROOMS"\nservice = "rooms"`],
  ['wrangler.toml', `${OLD_TOML}[vars]\nA = "b"\n`],
  ['wrangler.toml', `${OLD_TOML}compatibility_flags = ["nodejs_compat"]\n[vars]\nA = "b"\n`],
  [
    'wrangler.jsonc',
    '{\n\t// mine\n\t"compatibility_date": "2024-01-01",\n\t"services": [{ "binding": "ROOMS", "service": "rooms" }],\n}\n',
  ],
  ['wrangler.json', '{"compatibility_date":"2024-01-01","compatibility_flags":["nodejs_compat"]}'],
])('adds a binding and a flag to %s: %s', async (name, text) => {
  const dir = createProject({ [name]: text })
  const before = findConfig(dir).data
  await init('--yes')
  const { data, text: after } = findConfig(dir)
  const binding = { binding: 'QUORATE', service: 'quorate', entrypoint: 'QuorateBinding' }
  expect(data).toEqual({
    ...before,
    compatibility_flags: [...(text.includes('nodejs_compat') ? ['nodejs_compat'] : []), 'rpc'],
    services: [
      ...(text.includes('ROOMS') ? [existingBinding] : []),
      { ...binding, props: { user: 'app' } },
    ],
    previews: { services: [{ ...binding, props: { user: 'app', readOnly: true } }] },
  })
  expect(after.includes('mine')).toBe(text.includes('mine'))

  await init()
  expect(findConfig(dir).text).toBe(after)
})

test('adds a service binding, and does not redirect it later', async () => {
  const dir = createProject({ 'wrangler.toml': MINIMAL_TOML })
  await init('--yes')
  expect(listAt(findConfig(dir).data, ['services'])).toEqual([
    {
      binding: 'QUORATE',
      service: 'quorate',
      entrypoint: 'QuorateBinding',
      props: { user: 'app' },
    },
  ])
  await init()
  await expect(init('--service', 'other', '--yes')).rejects.toThrow('and refers to quorate.')
})

test.each([
  ['wrangler.jsonc', '{ "name": "app" }\n'],
  ['wrangler.toml', 'services = [{ binding = "A", service = "a" }]\n'],
])('a binding in %s names the chosen user and cluster', async (name, text) => {
  const dir = createProject({ [name]: text })
  await init('--app-user', 'shop', '--cluster-name', 'prod', '--yes')
  expect(listAt(findConfig(dir).data, ['services']).at(-1)?.props).toEqual({
    user: 'shop',
    cluster: 'prod',
  })
})

const servicesIn = (dir: string, name: string) =>
  listAt(findConfig(dir).data, [...(name === '' ? [] : ['env', name]), 'services'])

test.each([
  ['wrangler.jsonc', '{ "env": { "staging": {}, "production": { "vars": { "A": "b" } } } }'],
  ['wrangler.toml', '[env.staging]\nservices = []\n[env.production.vars]\nA = "b"\n'],
])('binds each environment in %s to a deployment of its own', async (name, text) => {
  const dir = createProject({ [name]: text })
  await init('--service', 'live', '--env', 'production', '--app-user', 'shop', '--yes')
  await init('--env', 'qa', '--env', 'demo', '--yes')
  const expected = [
    ['', 'quorate', 'app'],
    ['staging', 'quorate-staging', 'app'],
    ['production', 'live', 'shop'],
    ['qa', 'quorate-qa', 'app'],
    ['demo', 'quorate-demo', 'app'],
  ] as const
  for (const [env, service, user] of expected) {
    const binding = { binding: 'QUORATE', service, entrypoint: 'QuorateBinding' }
    const { services, previews } = environmentOf(findConfig(dir), env).data
    expect(services).toEqual([{ ...binding, props: { user } }])
    expect(previews).toEqual({ services: [{ ...binding, props: { user, readOnly: true } }] })
  }
  expect(await projectFindings(dir)).toMatchObject([{ state: 'passed' }])
})

test("an environment's binding keeps the name and the restrictions of the top level's", async () => {
  const props = { user: 'shop', prefix: 'shop/' }
  const binding = { binding: 'Q', service: 'store', entrypoint: 'QuorateBinding', props }
  const dir = createProject({ 'wrangler.json': JSON.stringify({ services: [binding] }) })
  await init('-e', 'staging', '--yes')
  expect(servicesIn(dir, 'staging')).toEqual([{ ...binding, service: 'store-staging' }])
  expect(listAt(findConfig(dir).data, ['previews', 'services'])).toEqual([
    { ...binding, props: { ...props, readOnly: true } },
  ])
})

test('an environment keeps the previews that it inherits', async () => {
  const dir = createProject({ 'wrangler.toml': '[previews.vars]\nA = "b"\n[env.staging]\n' })
  await init('--yes')
  expect(environmentOf(findConfig(dir), 'staging').data.previews).toMatchObject({
    vars: { A: 'b' },
    services: [{ binding: 'QUORATE', props: { user: 'app', readOnly: true } }],
  })
})

test('names what a new environment does not inherit', async () => {
  const config = {
    vars: { MODE: 'a' },
    d1_databases: [{ binding: 'DB', database_name: 'shop' }],
    durable_objects: { bindings: [{ name: 'ROOMS', class_name: 'Room' }] },
    queues: { producers: [{ binding: 'JOBS', queue: 'jobs' }], consumers: [{ queue: 'jobs' }] },
    workflows: [{ name: 'orders', binding: 'ORDERS', class_name: 'Orders' }],
    ai: { binding: 'AI' },
    assets: { binding: 'ASSETS', directory: 'public' },
  }
  const dir = createProject({ 'wrangler.json': JSON.stringify(config) })
  await init('--env', 'staging', '--yes')
  const missing =
    'AI (ai), DB (d1_databases), ROOMS (durable_objects), JOBS (queues), MODE (vars), ORDERS (workflows)'
  expect(printed()).toContain(`env.staging does not inherit ${missing}. `)
  expect(await projectFindings(dir)).toMatchObject([
    { state: 'warning', message: `wrangler.json: env.staging: lacks the top level's ${missing}` },
  ])
})

test('adds a flag to environments that inherit or override the list', async () => {
  const text = `${OLD_TOML}[env.a]\n[env.b]\ncompatibility_flags = ["nodejs_compat"]\n`
  const dir = createProject({ 'wrangler.toml': text })
  await init('--yes')
  expect(await projectFindings(dir)).toMatchObject([{ state: 'passed' }])
  const { data } = findConfig(dir)
  const { a, b } = Object(data.env)
  expect([data, a, b].map((settings) => settings.compatibility_flags)).toEqual([
    ['rpc'],
    undefined,
    ['nodejs_compat', 'rpc'],
  ])
})

test('an existing binding without a user is reported', async () => {
  const service = 'binding = "QUORATE"\nservice = "quorate"\nentrypoint = "QuorateBinding"\n'
  createProject({ 'wrangler.toml': `[[services]]\n${service}` })
  await init('--yes')
  expect(process.stderr.write).toHaveBeenCalledWith(expect.stringContaining('no props.user'))
})

test('changes nothing unless every step can succeed', async () => {
  const dir = createProject({ 'wrangler.toml': MINIMAL_TOML })
  // Without --yes, the change is not confirmed.
  await expect(init()).rejects.toThrow('Nothing was changed')
  expect(findConfig(dir).text).toBe(MINIMAL_TOML)
  // The last new file cannot be written.
  symlinkSync('missing', join(dir, 'settings.json'))
  await expect(init('--config', '--yes')).rejects.toThrow('Nothing was changed: EEXIST')
  expect(findConfig(dir).text).toBe(MINIMAL_TOML)
  expect(readdirSync(dir).sort()).toEqual(['settings.json', 'wrangler.toml'])
  createProject({})
  await expect(init('--yes')).rejects.toThrow('No wrangler.jsonc or wrangler.toml')
})

test.each([
  ['2024-04-02', ['rpc']],
  ['2024-04-03', undefined],
])('with the compatibility date %s, init adds the flags %j', async (date, flags) => {
  const dir = createProject({ 'wrangler.toml': `compatibility_date = "${date}"\n` })
  await init('--yes')
  await init()
  expect(findConfig(dir).data.compatibility_flags).toEqual(flags)
})

const manifest = (fields: object) => ({
  'wrangler.toml': MINIMAL_TOML,
  'package.json': `${JSON.stringify(fields, null, '\t')}\n`,
})
const read = (dir: string, name: string) => readFileSync(join(dir, name), 'utf8')
const DEV = 'quorate dev --'
const PUBLISH = 'quorate config publish --'
const scriptsIn = (dir: string) => JSON.parse(read(dir, 'package.json')).scripts

test('sets up only the store, and --config adds the rest later', async () => {
  const dir = createProject({ ...manifest({}), 'tsconfig.json': '{}' })
  const files = [...readdirSync(dir), 'quorate-env.d.ts'].sort()
  await init('--yes')
  expect(readdirSync(dir).sort()).toEqual(files)
  expect(scriptsIn(dir)).toEqual({ dev: `${DEV} wrangler dev`, deploy: 'wrangler deploy' })
  expect(printed()).toContain('Use the store in index.ts:')
  expect(printed()).not.toMatch(/zod|schema/i)
  expect(await projectFindings(dir)).toMatchObject([{ state: 'passed' }])
  await init('--config', '--yes')
  expect(readdirSync(dir).sort()).toEqual([...files, 'quorate.config.ts', 'settings.json'].sort())
  expect(scriptsIn(dir).deploy).toBe(`${PUBLISH} wrangler deploy`)
})

test.each([true, false])('the answer %s decides whether it adds a definition', async (answer) => {
  const dir = createProject(manifest({}))
  vi.spyOn(prompts, 'confirm').mockResolvedValueOnce(answer).mockResolvedValueOnce(true)
  await init()
  expect(readdirSync(dir).includes('quorate.config.js')).toBe(answer)
})

test('doctor reports a definition that no script publishes, and init fixes that', async () => {
  const dir = createProject(manifest({}))
  await init('--yes')
  writeFileSync(join(dir, 'quorate.config.js'), '')
  expect(await projectFindings(dir)).toMatchObject([
    { state: 'passed' },
    { state: 'warning', advice: 'Run: quorate init' },
  ])
  await init('--yes')
  expect(await projectFindings(dir)).toMatchObject([{ state: 'passed' }])
})

test("--config does not take Wrangler's file", async () => {
  createProject(manifest({}))
  await expect(init('--config', 'wrangler.toml', '--yes')).rejects.toThrow('too many arguments')
})

test.each([
  ['dev', 'wrangler dev', `${DEV} wrangler dev`],
  ['dev', 'npm run seed && A=b npx wrangler dev', `npm run seed && A=b ${DEV} npx wrangler dev`],
  ['dev', 'wrangler dev --remote=false', `${DEV} wrangler dev --remote=false`],
  ['dev', 'vite', `${DEV} vite`],
  ['dev', 'next dev --turbopack', `${DEV} next dev --turbopack`],
  ['dev', 'PORT=3001 next dev', 'PORT=3001 quorate dev --port 2379 -- next dev'],
  ['preview', 'vite build && vite preview', `vite build && ${DEV} vite preview`],
  ['deploy', 'wrangler deploy --minify', `${PUBLISH} wrangler deploy --minify`],
  ['deploy', 'npm run build && wrangler deploy', `npm run build && ${PUBLISH} wrangler deploy`],
  [
    'deploy',
    'opennextjs-cloudflare build && opennextjs-cloudflare deploy',
    `opennextjs-cloudflare build && ${PUBLISH} opennextjs-cloudflare deploy`,
  ],
  [
    'deploy:qa',
    'CLOUDFLARE_ENV=qa wrangler deploy',
    `CLOUDFLARE_ENV=qa ${PUBLISH} wrangler deploy`,
  ],
  ['check', 'wrangler deploy --dry-run', 'wrangler deploy --dry-run'],
])('changes the script %s from "%s" to "%s", once', async (name, before, after) => {
  const scripts = { dev: 'wrangler dev', deploy: 'wrangler deploy', [name]: before }
  const dir = createProject(manifest({ scripts, dependencies: { zod: '4' } }))
  await init('--config', '--yes')
  const wrapped = {
    dev: `${DEV} wrangler dev`,
    deploy: `${PUBLISH} wrangler deploy`,
    [name]: after,
  }
  expect(read(dir, 'package.json')).toBe(
    manifest({ scripts: wrapped, dependencies: { zod: '4' } })['package.json'],
  )
  await init()
  expect(printed()).toBe('Nothing was changed.\n')
})

test.each([
  ['dev', 'concurrently "a && wrangler dev" "b"'],
  ['dev', 'node dev.js'],
  ['deploy', 'cd api && wrangler deploy'],
  ['deploy', 'wrangler deploy -c other.toml'],
  ['deploy', 'wrangler deployments list'],
  ['deploy:qa', 'CLOUDFLARE_ENV=qa vite build && wrangler deploy'],
])('says what to add to the script %s: %s', async (name, text) => {
  const dir = createProject(manifest({ scripts: { [name]: text } }))
  await init('--config', '--yes')
  expect(JSON.parse(read(dir, 'package.json')).scripts[name]).toBe(text)
  expect(printed().match(/Edit the script "\S+"/g)).toEqual([`Edit the script "${name}"`])
})

test.each([
  ['dev', 'wrangler dev --remote'],
  ['start', 'npm run build && npx wrangler dev -r --port 1'],
])('leaves the script %s, which uses the deployed cluster: %s', async (name, text) => {
  const dir = createProject(manifest({ scripts: { [name]: text } }))
  await init('--config', '--yes')
  expect(JSON.parse(read(dir, 'package.json')).scripts[name]).toBe(text)
  expect(printed().match(/\w+ (the )?script "\S+" \w+/g)).toEqual([`The script "${name}" has`])
})

test.each([
  ['wrangler deploy -e=prod --minify', ['deploy:live'], undefined],
  ['CLOUDFLARE_ENV=prod wrangler deploy', ['deploy:live'], undefined],
  ['wrangler deploy -e prod --dry-run', ['deploy -- --env prod'], `${PUBLISH} wrangler deploy`],
  ['wrangler tail -e prod', ['deploy -- --env prod'], `${PUBLISH} wrangler deploy`],
  [
    'wrangler deploy -e qa && wrangler deploy -e prod',
    ['deploy -- --env prod'],
    `${PUBLISH} wrangler deploy`,
  ],
])('with the script "%s", production is deployed with %j', async (live, advised, added) => {
  const scripts = { 'deploy:qa': 'wrangler deploy --env qa', 'deploy:live': live }
  const toml = `${MINIMAL_TOML}[env.qa]\n[env.prod]\n`
  const dir = createProject({ ...manifest({ scripts }), 'wrangler.toml': toml })
  await init('--config', '--yes')
  expect(JSON.parse(read(dir, 'package.json')).scripts.deploy).toBe(added)
  expect(printed().match(/(?<=npm run )deploy.*/g)).toEqual(['deploy:qa', ...advised])
})

test.each(['{}', '{\n\t}'])('adds a member to the generated interface %j', async (body) => {
  const types = (text: string) =>
    `// Generated by Wrangler\ndeclare namespace Cloudflare {\n\tinterface Env ${text}\n}\n`
  const dir = createProject({ ...manifest({}), 'tsconfig.json': '{}', 'env.d.ts': types(body) })
  await init('--config', '--yes')
  expect(read(dir, 'env.d.ts')).toBe(
    types("{\n\t\tQUORATE: import('@quorate/client').Binding;\n\t}"),
  )
})

test('ignores a script that is not a string, such as a comment', async () => {
  const dir = createProject(manifest({ scripts: { '//': ['A comment'] } }))
  await init('--config', '--yes')
  expect(JSON.parse(read(dir, 'package.json')).scripts).toEqual({
    '//': ['A comment'],
    dev: `${DEV} wrangler dev`,
    deploy: `${PUBLISH} wrangler deploy`,
  })
})

test('adds no deploy script that would skip the build, and no second cluster', async () => {
  const files = manifest({ scripts: { dev: 'vite', build: 'vite build' } })
  const dir = createProject({
    ...files,
    'vite.config.ts': "import { quorate } from 'quorate/vite'",
  })
  await init('--config', '--yes')
  expect(read(dir, 'package.json')).toBe(files['package.json'])
  expect(printed().match(/Add the script "\S+"/g)).toEqual(['Add the script "deploy"'])
})

test.each([
  ['package-lock.json', 'npm run deploy -- --env staging'],
  ['pnpm-lock.yaml', 'pnpm run deploy --env staging'],
  ['vite.config.ts', 'CLOUDFLARE_ENV=staging npm run deploy'],
])('with %s, the command to deploy is "%s"', async (file, command) => {
  createProject({ ...manifest({}), [file]: '' })
  await init('--env', 'staging', '--yes')
  expect(printed()).toContain(`\n  ${command}\n`)
})

test.each([
  ['^4.1.0', 'zod', undefined],
  ['3.25.67', 'zod/v4', undefined],
  ['~3.24.1', 'zod/v4', 'npm install zod@3'],
  [undefined, 'zod/v4', 'npm install zod'],
])('with Zod %s, the definition imports %s, and the advice is %s', async (zod, id, advice) => {
  const dir = createProject(manifest({ dependencies: { zod } }))
  await init('--config', '--yes')
  expect(read(dir, 'quorate.config.js')).toContain(`import * as z from '${id}'\n`)
  expect(/Run: (.*)/.exec(printed())?.[1]).toBe(advice)
})

test.each([
  ['"rootDir": "./src",', 'quorate.config.ts is outside ./src.'],
  ['"rootDir": "./",', undefined],
  ['// "rootDir": "./src",', undefined],
])('with %s in tsconfig.json, the note is: %s', async (option, note) => {
  createProject({ ...manifest({}), 'tsconfig.json': `{ "compilerOptions": {\n${option}\n} }` })
  await init('--config', '--yes')
  expect(/Set rootDir .* because (.*)/.exec(printed())?.[1]).toBe(note)
})

test('names a test pool that is too old before it asks for confirmation', async () => {
  const pool = 'node_modules/@cloudflare/vitest-pool-workers/package.json'
  createProject({ ...manifest({}), [pool]: '{ "version": "0.18.4" }' })
  await expect(init()).rejects.toThrow('Canceled. Nothing was changed.')
  expect(vi.mocked(process.stderr.write).mock.calls.join('')).toContain(
    'Install @cloudflare/vitest-pool-workers@latest with your package manager. It needs Vitest 4.1,',
  )
})

test('takes the main module from package.json if the Wrangler file has none', async () => {
  createProject({ ...manifest({ main: 'src/index.js' }), 'wrangler.toml': 'name = "app"\n' })
  await init('--config', '--yes')
  expect(printed()).toContain('Read the configuration in src/index.js:')
  expect(printed()).toContain("import { settings } from '../quorate.config.js'")
})

test('keeps a definition, and a file that only has the name of a values file', async () => {
  const dir = createProject({ ...manifest({}), 'settings.json': '[]' })
  await init('--config', '--yes')
  expect(read(dir, 'settings.json')).toBe('[]')
  expect(read(dir, 'quorate.config.js')).toContain("quorateSettings = defineConfig('app/'")
  const own = createProject({ ...manifest({}), 'quorate.config.mts': 'mine' })
  await init('--yes')
  expect(readdirSync(own).sort()).toEqual(['package.json', 'quorate.config.mts', 'wrangler.toml'])
  expect(read(own, 'quorate.config.mts')).toBe('mine')
})

test.each([
  'declare namespace Cloudflare {\n\tinterface Env {$\n\t\tDB: D1Database;\n\t}\n}\n',
  'interface __BaseEnv_Env {$\n\tDB: D1Database;\n}\ndeclare namespace Cloudflare {\n\tinterface Env extends __BaseEnv_Env {}\n}\n',
])("adds the binding to Wrangler's types instead of declaring it twice: %#", async (body) => {
  const text = `// Generated by Wrangler by running \`wrangler types\`\n${body}`
  const types = { 'tsconfig.json': '{}', 'worker-configuration.d.ts': text.replace('$', '') }
  const dir = createProject({ ...manifest({}), ...types })
  await init('--yes')
  await init()
  const indent = /\t+(?=DB)/.exec(body)
  expect(read(dir, 'worker-configuration.d.ts')).toBe(
    text.replace('$', `\n${indent}QUORATE: import('@quorate/client').Binding;`),
  )
  expect(readdirSync(dir)).not.toContain('quorate-env.d.ts')
})

test('--app-user fails if the existing binding acts as another user', async () => {
  createProject({ 'wrangler.toml': 'name = "shop"\n' })
  await init('--yes')
  await expect(init('--app-user', 'shop', '--yes')).rejects.toThrow('does not act as the user shop')
  await init('--app-user', 'app', '--yes')
})
