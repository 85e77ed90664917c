/** Questions to whoever sits at the terminal. */
import { createInterface, type Interface } from 'node:readline/promises'
import { Writable } from 'node:stream'
import { CommandError, EXIT } from './errors.ts'
import { stdinLines } from './input.ts'
import { printable } from './output/terminal.ts'

/** A line that nobody sees; without a terminal the next one of stdin. */
export async function askSecret(question: string): Promise<string> {
  process.stderr.write(question)
  const secret = await (process.stdin.isTTY ? unseenLine() : nextLine())
  process.stderr.write('\n')
  if (secret === undefined) throw new CommandError('no password was given', EXIT.badArguments)
  return secret
}

async function unseenLine(): Promise<string | undefined> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() })
  const lines = createInterface({ input: process.stdin, output, terminal: true })
  const gone = goneFrom(lines)
  try {
    return await Promise.race([lines.question(''), gone])
  } finally {
    lines.close()
  }
}

/** One reader for all questions: it has read on by the time it gives a line. */
let given: AsyncIterator<string> | undefined

async function nextLine(): Promise<string | undefined> {
  given ??= stdinLines()[Symbol.asyncIterator]()
  const { done, value } = await given.next()
  return done ? undefined : value
}

/** Whether somebody at a terminal says yes. Without one, nobody does. */
export async function isAgreed(question: string): Promise<boolean> {
  return /^y(es)?$/i.test((await ask(`${printable(question, true)} [y/N] `)) ?? '')
}

/** Which of these letters somebody at a terminal says; the last one where nobody says any. */
export async function choose(question: string, letters: string): Promise<string> {
  for (;;) {
    const response = await ask(`${question} [${[...letters].join('/')}] `)
    if (response === undefined) return letters.slice(-1)
    const letter = response.slice(0, 1).toLowerCase()
    if (letter !== '' && letters.includes(letter)) return letter
  }
}

/** Undefined: there is no terminal, or whoever sits there has left. */
async function ask(question: string): Promise<string | undefined> {
  const { stdin: input, stderr: output } = process
  if (!input.isTTY) return undefined
  const lines = createInterface({ input, output })
  const gone = goneFrom(lines)
  try {
    return await Promise.race([lines.question(question).then((line) => line.trim()), gone])
  } finally {
    lines.close()
  }
}

/** Resolves where the input ends, or somebody says Ctrl-C: a question waits on then. */
function goneFrom(lines: Interface): Promise<undefined> {
  return new Promise((resolve) => lines.once('close', () => resolve(undefined)))
}
