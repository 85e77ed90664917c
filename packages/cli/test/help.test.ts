/** The top-level help: a one-screen overview by default, and everything with `--all`. */
import { expect, test } from 'vitest'
import { programWith } from '../src/program.ts'
import { quorate } from './run.ts'

const program = await programWith()
const names = program.commands.map((command) => command.name())

test.each([[['--help']], [['-h']], [['help']], [[]]])(
  'quorate %j fits on one screen and starts with create, dev, init and deploy',
  async (args) => {
    const { out, code } = await quorate(args)
    const lines = out.trimEnd().split('\n')
    expect(code).toBe(0)
    expect(lines.length).toBeLessThanOrEqual(40)
    expect(lines.filter((line) => line.length > 80)).toEqual([])
    expect(out.match(/(?<=^ {2})\S+/gm)?.slice(0, 4)).toEqual(['create', 'dev', 'init', 'deploy'])
    expect(out).toContain('quorate help --all')
  },
)

test('the overview names every command, and only commands and options that exist', async () => {
  const { out } = await quorate(['--help'])
  const section = out.slice(out.indexOf('Getting started:'), out.indexOf('Common options:'))
  const listed = section.match(/(?<=^ {2}|: {2,}|, |^ {3,})[a-z][a-z-]*/gm)
  expect(listed?.toSorted()).toEqual(names.toSorted())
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
