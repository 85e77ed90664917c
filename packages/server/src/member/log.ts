/** Writes the log in etcd's formats: one JSON object per line, or text for a console. */
import { openSync, writeSync } from 'node:fs'
import { FlagError, type Flags } from './flags.ts'
import { JOINING_NAME } from './wire.ts'

const LEVELS = ['debug', 'info', 'warn', 'error', 'panic', 'fatal'] as const
export type Level = (typeof LEVELS)[number]

export interface Log {
  (level: Level, text: string, fields?: object): void
  /** Logs a line of workerd's output, which is either a member's JSON log entry or plain text. */
  readonly line: (line: string) => void
}

/** Creates the logger. Throws a FlagError if a logging flag is invalid. */
export function openLog(
  flags: Pick<Flags, 'name' | 'log-level' | 'log-format' | 'log-outputs'>,
): Log {
  const minLevel = LEVELS.indexOf(flags['log-level'] as Level)
  if (minLevel < 0)
    throw new FlagError(`unrecognized log level ${JSON.stringify(flags['log-level'])}`)
  const format = flags['log-format']
  if (format !== 'json' && format !== 'console')
    throw new FlagError(`unknown log format ${JSON.stringify(format)}`)
  const outputs = openOutputs(flags['log-outputs'])
  const write = (caller: string, level: Level, msg: string, fields: object = {}): void => {
    if (LEVELS.indexOf(level) < minLevel) return
    const ts = new Date().toISOString()
    const fieldsJson = JSON.stringify(fields)
    const line =
      format === 'json'
        ? JSON.stringify({ level, ts, caller, msg, ...fields })
        : `${ts}\t${level}\t${msg}${fieldsJson === '{}' ? '' : `\t${fieldsJson}`}`
    for (const output of outputs) output.write(`${line}\n`)
  }
  const log = (...args: [Level, string, object?]): void => write('quorate/etcd', ...args)
  const line = (text: string): void => {
    const { level, event, ...fields } = parseLine(text)
    if (fields.member === JOINING_NAME) fields.member = flags.name
    if (typeof event === 'string') write('quorate/member', level as Level, event, fields)
    else write('workerd', ROUTINE.test(text) && !DAMAGE.test(text) ? 'debug' : 'warn', text)
  }
  return Object.assign(log, { line })
}

/** workerd's routine error and stack trace for a connection to a peer that is down. */
const ROUTINE = /^workerd\/.* error: |^stack: \//

/**
 * SQLite errors that indicate a damaged database. They must stay visible in the log, because the
 * member receives some of them only as "internal error".
 */
const DAMAGE = /SQLITE_(CORRUPT|NOTADB)/

function parseLine(text: string): Record<string, unknown> {
  try {
    return text.startsWith('{') ? JSON.parse(text) : {}
  } catch {
    return {}
  }
}

interface Output {
  write(text: string): void
}

/** Opens the log outputs. As in etcd, write errors are ignored, so a full log disk is not fatal. */
function openOutputs(text: string): readonly Output[] {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})
  return text.split(',').map((name) => {
    // Under systemd, stderr goes to the journal.
    if (['default', 'stderr', 'systemd/journal'].includes(name)) return process.stderr
    if (name === 'stdout') return process.stdout
    if (!/^\.{0,2}\//.test(name) && name.includes(':'))
      throw new FlagError(
        `--log-outputs: ${JSON.stringify(name)} is not stdout, stderr or a file path`,
      )
    const file = openSync(name, 'a', 0o600)
    return {
      write: (line) => {
        try {
          writeSync(file, line)
        } catch {}
      },
    }
  })
}
