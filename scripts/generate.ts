/**
 * `npm run generate`: rewrites every generated file. With `--record`, it also starts a cluster and
 * records the examples in the HTTP reference again.
 */
import { spawnSync } from 'node:child_process'
import { parseArgs } from 'node:util'

const { values } = parseArgs({ options: { record: { type: 'boolean' } } })

/** The command for each output. The codecs come first, because the other generators import them. */
const GENERATORS = {
  'the folders named "generated"': 'node scripts/proto.ts',
  'docs/openapi.json and docs/reference/http.md': `node scripts/openapi/main.ts ${values.record ? '--record' : ''}`,
  'docs/reference/limits.md': 'node scripts/limits.ts',
  'the list of pages in README.md': 'node scripts/readme.ts',
  'docs/reference/cli.md': 'node --conditions=@quorate/source packages/cli/scripts/docs.ts',
  'docs/reference/client-api.md':
    'npm run -s build -w @quorate/client && node packages/client/scripts/api.ts',
}

for (const [output, command] of Object.entries(GENERATORS)) {
  console.log(`generating ${output}`)
  const { status } = spawnSync(command, { shell: true, stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}
