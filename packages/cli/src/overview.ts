/** The one-screen help that `quorate --help` prints. `quorate help --all` prints the full list. */
import { Help } from 'commander'

const COLUMNS = 80

/** The commands that get a line of their own, by heading. All others are listed by name only. */
const FEATURED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Getting started:': {
    create: 'Create an app from a template',
    dev: 'Run a local cluster',
    init: 'Add Quorate to the Worker in this directory',
    deploy: 'Deploy Quorate to your Cloudflare account',
    login: 'Save the URL and password of a deployment as a profile',
    doctor: 'Check your project and cluster for problems',
  },
  'Common commands:': {
    config: 'Read or change typed configuration',
    put: 'Set the value of a key',
    get: 'Read a key or a range of keys',
    del: 'Delete a key or a range of keys',
    ls: 'List keys as a tree',
    watch: 'Stream changes to keys',
  },
}

/** `groups` maps each heading of the full help to the names of its commands. */
export function overview(
  description: string,
  groups: readonly (readonly [heading: string, names: readonly string[]])[],
): string {
  const sections = Object.entries(FEATURED).map(([heading, commands]) => {
    const rows = Object.entries(commands).map(([name, text]) => `  ${name.padEnd(9)}${text}`)
    return [heading, ...rows].join('\n')
  })
  const featured = new Set(Object.values(FEATURED).flatMap(Object.keys))
  const indent = Math.max(...groups.map(([heading]) => heading.length)) + 4
  const others = groups.flatMap(([heading, names]) => {
    const list = names.filter((name) => !featured.has(name)).join(', ')
    const lines = new Help().boxWrap(list, COLUMNS - indent).split('\n')
    return list === '' ? [] : `  ${heading}`.padEnd(indent) + lines.join(`\n${' '.repeat(indent)}`)
  })
  return `Usage: quorate <command> [options]

${description}

${sections.join('\n\n')}

More commands:
${others.join('\n')}

Common options:
  --endpoints <urls>        Cluster URLs (default: 127.0.0.1:2379)
  --profile <name>          Profile saved by "quorate login"
  -w, --write-out <format>  Output format, such as json or table

Run "quorate help <command>" for a command's options and examples.
Run "quorate help --all" for all commands and global options.
`
}
