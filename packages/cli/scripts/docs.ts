/**
 * Writes docs/reference/cli.md from the program's own help: `npm run docs`. With --check it only says whether
 * that has been done, and `npm run tidy` asks.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Command } from 'commander'
import { programWith } from '../src/program.ts'

const FILE = new URL('../../../docs/reference/cli.md', import.meta.url)

/** What stands above this in the page is written by hand. */
const MARK = '<!-- From here on by npm run docs: not to be edited. -->\n'
const FENCE = '```'

/** The whole page, from what stands there. */
async function manual(page: string): Promise<string> {
  const program = await programWith()
  const parts = [
    page.slice(0, page.indexOf(MARK)) + MARK,
    '## Global flags\n',
    block(globalsOf(program)),
  ]
  let group = ''
  for (const command of program.commands) {
    if (command.helpGroup() !== group) {
      group = command.helpGroup()
      parts.push(`## ${group.replace(/:$/, '')}\n`)
    }
    for (const leaf of leavesOf(command)) parts.push(`### ${nameOf(leaf)}\n`, block(helpOf(leaf)))
  }
  return `${parts.join('\n').trimEnd()}\n`
}

function globalsOf(program: Command): string {
  return /Options:\n.*?(?=\n\n)/s.exec(helpOf(program))?.[0] ?? ''
}

function block(text: string): string {
  return `${FENCE}\n${text.trimEnd()}\n${FENCE}\n`
}

export function leavesOf(command: Command): Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf)
}

/** Without the program's own. */
function nameOf(command: Command): string {
  const { parent } = command
  return parent?.parent ? `${nameOf(parent)} ${command.name()}` : command.name()
}

/** As a terminal of 80 columns shows it. */
export function helpOf(command: Command): string {
  let help = ''
  const writeOut = (text: string) => {
    help += text
  }
  const plain = { writeOut, getOutHelpWidth: () => 80, getOutHasColors: () => false }
  command.configureOutput(plain).outputHelp()
  return help
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const page = readFileSync(FILE, 'utf8')
  const fresh = await manual(page)
  if (!process.argv.includes('--check')) writeFileSync(FILE, fresh)
  else if (page !== fresh) {
    console.error('docs/reference/cli.md is not what the commands say of themselves: npm run docs')
    process.exitCode = 1
  }
}
