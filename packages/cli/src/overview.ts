/** The one-screen help that `quorate --help` prints. `quorate help --all` prints the full list. */
import { Help } from 'commander'

const COLUMNS = 80

/** The groups whose commands get a line each. Other commands are listed by name only. */
const FEATURED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Keys and values:': {
    get: 'Read a key, or all keys with a prefix',
    put: 'Write a key',
    del: 'Delete keys',
    watch: 'Print changes as they happen',
  },
  'Configuration:': {
    'config get': 'Show a configuration, or list them',
    'config set': 'Validate and change fields',
    'config rollback': 'Restore earlier values',
    'config publish': 'Make the cluster enforce the schemas in quorate.config.ts',
  },
  'Set up and deploy:': {
    create: 'Create an app from a template',
    init: 'Add Quorate to the Worker in this directory',
    dev: 'Run a local cluster',
    deploy: 'Deploy Quorate to your Cloudflare account',
    doctor: 'Check your project and cluster for problems',
  },
}

/** `groups` maps each heading of the full help to the names of its commands. */
export function overview(
  description: string,
  groups: readonly (readonly [heading: string, names: readonly string[]])[],
): string {
  const sections = Object.entries(FEATURED).map(([heading, commands]) => {
    const rows = Object.entries(commands).map(([name, text]) => `  ${name.padEnd(17)}${text}`)
    return [heading, ...rows].join('\n')
  })
  const rest = groups.filter(([heading]) => !(heading in FEATURED))
  const indent = Math.max(...rest.map(([heading]) => heading.length)) + 4
  const others = rest.map(([heading, names]) => {
    const lines = new Help().boxWrap(names.join(', '), COLUMNS - indent).split('\n')
    return `  ${heading}`.padEnd(indent) + lines.join(`\n${' '.repeat(indent)}`)
  })
  return `Usage: quorate <command> [options]

${description}

${sections.join('\n\n')}

More commands:
${others.join('\n')}

Common options:
  --endpoints <urls>        Cluster URLs (default: 127.0.0.1:2379)
  -e, --env <name>          Environment, such as production (default: local)
  -w, --write-out <format>  Output format, such as json or table

Run "quorate help <command>" for details, or "quorate help --all" for more.
`
}
