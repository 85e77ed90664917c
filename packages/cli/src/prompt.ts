/** Interactive prompts. */
import { createInterface, type ReadLineOptions } from 'node:readline/promises'
import { Writable } from 'node:stream'
import { CommandError, EXIT } from './errors.ts'
import { stdinLines } from './input.ts'
import { printable } from './output/terminal.ts'

/** Reads a line without echoing it. Without a terminal, reads the next line of stdin. */
export async function promptSecret(question: string): Promise<string> {
  process.stderr.write(question)
  const secret = await (process.stdin.isTTY ? readHiddenLine() : nextLine())
  process.stderr.write('\n')
  if (secret === undefined) throw new CommandError('no password was given', EXIT.badArguments)
  return secret
}

function readHiddenLine(): Promise<string | undefined> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() })
  return ask('', { output, terminal: true })
}

/** All prompts share one reader, because a reader buffers input beyond the line that it returns. */
let reader: AsyncIterator<string> | undefined

async function nextLine(): Promise<string | undefined> {
  reader ??= stdinLines()[Symbol.asyncIterator]()
  const { done, value } = await reader.next()
  return done ? undefined : value
}

/** Asks a yes/no question. Returns false if there is no terminal. */
export async function confirm(question: string): Promise<boolean> {
  if (!process.stdin.isTTY) return false
  return /^y(es)?$/i.test((await promptLine(`${question} [y/N] `)) ?? '')
}

/** Asks a question in the terminal. Returns undefined on end of input or Ctrl-C. */
export async function promptLine(question: string): Promise<string | undefined> {
  return (await ask(printable(question, true), { output: process.stderr }))?.trim()
}

/** Reads a line from the terminal. Returns undefined on end of input or Ctrl-C. */
async function ask(question: string, options: Omit<ReadLineOptions, 'input'>) {
  const lines = createInterface({ input: process.stdin, ...options })
  // A pending `question()` does not settle in those cases.
  const closed = new Promise<undefined>((resolve) => lines.once('close', () => resolve(undefined)))
  try {
    return await Promise.race([lines.question(question), closed])
  } finally {
    lines.close()
  }
}
