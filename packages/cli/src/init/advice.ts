/** The next steps that `quorate init` prints. */
import { dirname, posix, relative, resolve, sep } from 'node:path'
import { bindingsOf } from '../project/binding.ts'
import { deployCommand, deployedEnvironments } from './app.ts'
import type { Definition } from './definition.ts'
import type { Setup } from './setup.ts'

const page = (path: string) => `docs/${path}.md in Quorate's repository`
const GUIDE = page('getting-started/workers')
const FRAMEWORKS = ['next', 'astro', '@sveltejs/kit', '@react-router/dev']

const when = (condition: boolean, ...lines: string[]) => (condition ? lines : [])
const block = (title: string, lines: readonly string[]) =>
  `${title}\n\n${lines.map((line) => line && `  ${line}`).join('\n')}`

/** Returns one paragraph for each step. */
export function nextSteps(setup: Setup): string[] {
  const { dependencies, manager } = setup.app
  const missing = ['quorate', '@quorate/client'].filter((name) => !(name in dependencies))
  const hasPool = Object.keys(dependencies).some((name) => name.startsWith('@cloudflare/vitest-'))
  return [
    ...(missing.length > 0 ? [`Install ${missing.join(' and ')}. See ${GUIDE}.`] : []),
    codeStep(setup),
    block('Start the app and a local cluster:', [`${manager} run dev`]),
    ...when(hasPool, testStep(setup)),
    deployStep(setup),
    ...when(!setup.definition, 'To add typed configuration, run: npx quorate init --config'),
  ]
}

function codeStep({ app, config: { data }, definition }: Setup): string {
  if (FRAMEWORKS.some((name) => name in app.dependencies))
    return `Create a client in your server code. See ${page('guides/frameworks')}.`
  const main = resolve(app.dir, String(data.main ?? app.main ?? 'index.js'))
  const client = `connect(env.${bindingsOf(data)[0]?.binding})`
  const code = definition ? configExample(client, definition, main) : storeExample(client)
  const handler =
    'hono' in app.dependencies ? code.honoRoute : ['// In your fetch handler:', ...code.handler]
  return block(`${code.title} in ${relative('', main)}:`, [
    "import { env } from 'cloudflare:workers'",
    "import { connect } from '@quorate/client'",
    ...code.imports,
    '',
    code.declaration,
    '',
    ...handler,
  ])
}

function storeExample(client: string) {
  const handler = [
    "await q.put('greeting', 'Hello')",
    "return new Response(await q.get('greeting').text())",
  ]
  return {
    title: 'Use the store',
    imports: [],
    declaration: `const q = ${client}`,
    handler,
    honoRoute: ["app.get('/example', async () => {", ...handler.map((line) => `  ${line}`), '})'],
  }
}

function configExample(client: string, { file, name }: Definition, main: string) {
  // TypeScript and bundlers resolve a .js path to the .ts file.
  const path = relative(dirname(main), file).replace(/ts$/, 'js').replaceAll(sep, posix.sep)
  return {
    title: 'Read the configuration',
    imports: [`import { ${name} } from '${path.startsWith('.') ? '' : './'}${path}'`],
    declaration: `const config = ${client}.config(${name})`,
    handler: ['return Response.json(await config.get())'],
    honoRoute: ["app.get('/example', async (c) => c.json(await config.get()))"],
  }
}

function testStep({ definition }: Setup): string {
  return block('Your tests now need the binding. Add it to your Vitest configuration:', [
    "import { testWorker } from '@quorate/client/testing'",
    '',
    '// In the options of cloudflareTest:',
    'miniflare: { workers: [await testWorker()] },',
    ...(definition ? [`// To store your values there, see ${page('guides/testing')}.`] : []),
  ])
}

function deployStep({ app, config, definition }: Setup): string {
  const names = deployedEnvironments(config)
  return block(
    `Deploy Quorate once, and then your app${definition ? '. Use its script in CI too, to publish the schema' : ''}:`,
    [
      ...names.map((name) => `npx quorate deploy${name && ` --env ${name}`}`),
      ...names.map((name) => deployCommand(app, name)),
    ],
  )
}
