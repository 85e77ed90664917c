/** The top-level help: a one-screen overview by default, and everything with `--all`. */
import { expect, test } from 'vitest'
import { programWith } from '../src/program.ts'
import { quorate } from './run.ts'

const program = await programWith()
const names = program.commands.map((command) => command.name())

test.each([[['--help']], [['-h']], [['help']], [[]]])(
  'quorate %j fits on one screen and starts with the store and configuration',
  async (args) => {
    const { out, code } = await quorate(args)
    const lines = out.trimEnd().split('\n')
    expect(code).toBe(0)
    expect(lines.length).toBeLessThanOrEqual(40)
    expect(lines.filter((line) => line.length > 80)).toEqual([])
    const headings = out.match(/(?<=^ *)[A-Z][a-z ]+:/gm) ?? []
    expect(headings.slice(0, 3)).toEqual(['Usage:', 'Keys and values:', 'Configuration:'])
    expect(headings).toEqual([...new Set(headings)])
    expect(out).toContain('quorate help --all')
  },
)

test('the overview names every command, and only commands and options that exist', async () => {
  const { out } = await quorate(['--help'])
  const section = out.slice(out.indexOf('Keys and values:'), out.indexOf('Common options:'))
  const withoutDescriptions = section.replace(/(?<=[a-z]) {2,}[A-Z].*/g, '')
  const listed = withoutDescriptions.match(/(?<=^ {2}|: {2,}|, |^ {3,})[a-z][a-z-]*/gm)
  expect([...new Set(listed)].toSorted()).toEqual(names.toSorted())
  const config = program.commands.find((command) => command.name() === 'config')
  expect(config?.commands.map((command) => command.name())).toEqual(
    expect.arrayContaining(out.match(/(?<=^ {2}config )\w+/gm) ?? ['none']),
  )
  const flags = program.options.map((option) => option.flags)
  expect(flags).toEqual(expect.arrayContaining(out.match(/(?<=^ {2})-.*?(?= {2})/gm) ?? ['none']))
})

test.each(['help --all', '--help --all'])(
  'quorate %s describes every command and global option',
  async (line) => {
    const { out, code } = await quorate(line.split(' '))
    expect(code).toBe(0)
    for (const name of names) expect(out).toMatch(new RegExp(`^ {2}${name} +[A-Z]`, 'm'))
    for (const { flags, hidden } of program.options) if (!hidden) expect(out).toContain(flags)
  },
)
