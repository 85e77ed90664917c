/** The next steps that `quorate init` prints. */
import { dirname, posix, relative, resolve, sep } from 'node:path'
import { bindingsOf } from '../project/binding.ts'
import { deployCommand, deployedEnvironments } from './app.ts'
import type { Setup } from './setup.ts'

const page = (path: string) => `docs/${path}.md in Quorate's repository`
const GUIDE = page('getting-started/workers')
const FRAMEWORKS = ['next', 'astro', '@sveltejs/kit', '@react-router/dev']

const block = (title: string, lines: readonly string[]) =>
  `${title}\n\n${lines.map((line) => line && `  ${line}`).join('\n')}`

/** Returns one paragraph for each step. */
export function nextSteps(setup: Setup): string[] {
  const { dependencies, manager } = setup.app
  const missing = ['quorate', '@quorate/client'].filter((name) => !(name in dependencies))
  const hasPool = Object.keys(dependencies).some((name) => name.startsWith('@cloudflare/vitest-'))
  return [
    ...(missing.length > 0 ? [`Install ${missing.join(' and ')}. See ${GUIDE}.`] : []),
    FRAMEWORKS.some((name) => name in dependencies)
      ? `Call config.run in your framework's middleware. See ${page('guides/frameworks')}.`
      : readStep(setup),
    block('Start the app and a local cluster:', [`${manager} run dev`]),
    ...(hasPool && !setup.isEmbedded
      ? [`Your tests now need the binding and your values. See ${page('guides/testing')}.`]
      : []),
    setup.isEmbedded
      ? `The first deployment needs a root password. See ${GUIDE}.`
      : deployStep(setup),
  ]
}

function readStep({ app, config: { data }, definition, isEmbedded }: Setup): string {
  const main = resolve(app.dir, String(data.main ?? app.main ?? 'index.js'))
  // TypeScript and bundlers resolve a .js path to the .ts file.
  const path = relative(dirname(main), definition.file)
    .replace(/ts$/, 'js')
    .replaceAll(sep, posix.sep)
  const hasHono = 'hono' in app.dependencies
  const binding = isEmbedded ? 'quorate.binding' : `env.${bindingsOf(data)[0]?.binding}`
  const when = (condition: boolean, ...lines: string[]) => (condition ? lines : [])
  return block(`Read the configuration in ${relative('', main)}:`, [
    "import { env } from 'cloudflare:workers'",
    "import { connect } from '@quorate/client'",
    ...when(hasHono, "import { withConfig } from '@quorate/client/hono'"),
    ...when(isEmbedded, "import { createQuorate } from 'quorate'"),
    ...when(isEmbedded, "import { dashboard } from 'quorate/dashboard'"),
    `import { ${definition.name} } from '${path.startsWith('.') ? '' : './'}${path}'`,
    '',
    ...when(isEmbedded, "const quorate = createQuorate(env, { path: '/quorate', dashboard })"),
    `const config = connect(${binding}).config(${definition.name})`,
    '',
    ...(hasHono
      ? [
          ...when(app.tsconfig !== undefined, `// If you have your own Env type, see ${GUIDE}.`),
          "const app = new Hono().use(withConfig(config, (c) => c.req.header('cf-connecting-ip')))",
          ...when(isEmbedded, "app.all('/quorate/*', (c) => quorate.fetch(c.req.raw))"),
          "app.get('/example', (c) => c.json(c.var.config))",
        ]
      : [
          '// In your fetch handler:',
          ...when(isEmbedded, "if (new URL(request.url).pathname.startsWith('/quorate/'))"),
          ...when(isEmbedded, '  return quorate.fetch(request)'),
          "return config.run(request.headers.get('cf-connecting-ip'), (values) => Response.json(values))",
        ]),
  ])
}

function deployStep({ app, config }: Setup): string {
  const names = deployedEnvironments(config)
  return block(
    'Deploy Quorate once, and then your app. Use its script in CI too, to publish the schema:',
    [
      ...names.map((name) => `npx quorate deploy${name && ` --env ${name}`}`),
      ...names.map((name) => deployCommand(app, name)),
    ],
  )
}
