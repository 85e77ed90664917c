import type { Change, ChangeBatch, Client, QuorateError } from '@quorate/client'
import { KeyValue } from '@quorate/client/rpc'
import { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT, failed } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { linesOfInput, wordsOf } from '../input.ts'
import { headerFields, kvFields, kvOf, linesOf } from '../output/entries.ts'
import { quoted } from '../output/fields.ts'
import { structOf } from '../output/json.ts'
import { show, write } from '../output/show.ts'
import { flushed, warn } from '../output/terminal.ts'
import { bad, rangeOf, wholeNumber } from '../ranges.ts'
import { runCommand } from '../spawn.ts'

interface WatchOptions {
  readonly prefix?: boolean
  readonly rev?: bigint
  readonly prevKv?: boolean
  readonly progressNotify?: boolean
}

/** What is watched, and what is run for each change. */
interface Order extends WatchOptions {
  readonly key: string
  readonly end: string | undefined
  readonly run: readonly string[]
}

export function register(program: Command): void {
  const command = defineWatch(program.command('watch'))
    .description(
      prose(`Tell of every change of keys, until you interrupt this.

Behind -- stands a command that is run for each change. It finds the change in ETCD_WATCH_KEY,
ETCD_WATCH_VALUE, ETCD_WATCH_EVENT_TYPE and ETCD_WATCH_REVISION. ETCDCTL_WATCH_KEY and
ETCDCTL_WATCH_RANGE_END stand for keys that are not given.`),
    )
    .option(
      '-i, --interactive',
      'read lines from stdin: each is a watch, such as: watch foo --rev 2',
    )
    .action(
      async (
        words: readonly string[],
        options: WatchOptions & { readonly interactive?: boolean },
      ) => {
        const client = await connect(command)
        if (options.interactive) return interactive(command, client)
        const { rawArgs } = program as unknown as { readonly rawArgs: readonly string[] }
        await follow(command, client, orderOf(words, rawArgs, options))
        throw new CommandError('watch is canceled by the server', EXIT.unhealthy)
      },
    )
  example(
    command,
    'quorate watch --prefix flags/',
    'quorate watch foo --rev 1 --prev-kv',
    `quorate watch foo -- sh -c 'echo "$ETCD_WATCH_VALUE"'`,
  )
}

function defineWatch(command: Command): Command {
  return command
    .argument('[key...]', 'a key, or the first one and the one behind the last')
    .option('--prefix', 'all keys that begin with KEY')
    .option('--rev <revision>', 'begin with what was changed then', wholeNumber)
    .option('--prev-kv', 'write what was there before, too')
    .option('--progress-notify', 'say now and then up to which revision all is told')
}

/** `words`: without flags and the first `--`, which `raw` still has. */
function orderOf(words: readonly string[], raw: readonly string[], options: WatchOptions): Order {
  const dashes = raw.indexOf('--')
  const run = dashes < 0 ? [] : raw.slice(dashes + 1)
  if (dashes >= 0 && run.length === 0) throw bad('there is no command behind --')
  const given = words.slice(0, words.length - run.length)
  const { ETCDCTL_WATCH_KEY: variable, ETCDCTL_WATCH_RANGE_END: last } = process.env
  if (variable && given.length > 0) throw bad('ETCDCTL_WATCH_KEY is set, and there is a key')
  const [key, end, ...more] = variable ? [variable, last || undefined] : given
  if (key === undefined || more.length > 0)
    throw bad('watch needs a key, and one behind the last at most')
  return { ...options, key, end, run }
}

async function interactive(command: Command, client: Client): Promise<void> {
  for await (const line of linesOfInput()) {
    const [name, ...words] = wordsOf(line)
    const refuse = (why: string) => warn(`Invalid command ${line} (${why})\n`)
    if (name !== 'watch') {
      refuse('only watch is known here')
      continue
    }
    let order: Order | undefined
    const parser = defineWatch(new Command('watch')).exitOverride()
    parser.configureOutput({ outputError: () => {} })
    parser.action((given: readonly string[], options: WatchOptions) => {
      order = orderOf(given, words, options)
    })
    try {
      parser.parse(words, { from: 'user' })
    } catch (error) {
      refuse((error as Error).message)
    }
    if (order === undefined) continue
    follow(command, client, order).catch((error) => {
      failed(error)
      process.exit()
    })
  }
  throw new CommandError('stdin has ended', EXIT.badInput)
}

/** Resolves when the cluster tells no more, and has said why. */
async function follow(command: Command, client: Client, order: Order): Promise<void> {
  const { key, end, prefix, rev, prevKv, progressNotify, run } = order
  const range = rangeOf(key, end, prefix ? { prefix } : {})
  const from = range.range_end?.length ? { from: range.key, to: range.range_end } : range.key
  const watcher = client.watch(from, { startRevision: rev || undefined, previous: prevKv })
  try {
    for await (const changes of watcher.batches()) {
      if (changes.changes.length > 0) tell(command, changes)
      else if (progressNotify) write(`progress notify: ${changes.revision}\n`)
      // What the command writes comes behind it.
      await flushed()
      for (const change of run.length > 0 ? changes.changes : []) await runFor(change, changes, run)
    }
  } catch (error) {
    if (error instanceof CommandError) throw error
    warn(`watch was canceled (${(error as QuorateError).message})\n`)
  }
}

async function runFor(
  { type, keyBytes, entry }: Change,
  { header }: ChangeBatch,
  command: readonly string[],
): Promise<void> {
  const code = await runCommand(command, {
    ETCD_WATCH_REVISION: String(header?.revision),
    ETCD_WATCH_EVENT_TYPE: quoted(type.toUpperCase()),
    ETCD_WATCH_KEY: quoted(keyBytes),
    ETCD_WATCH_VALUE: quoted(entry?.value ?? ''),
  })
  if (code !== 0) throw new CommandError(`${command.join(' ')}: exit status ${code}`)
}

function tell(command: Command, { changes, header }: ChangeBatch): void {
  const { hex } = globalsOf(command)
  const events = changes.map(({ type, keyBytes, revision, entry, previous }) => ({
    type: type.toUpperCase(),
    kv: entry === null ? { ...GONE, key: keyBytes, mod_revision: revision } : kvOf(entry),
    prev: previous === null ? undefined : kvOf(previous),
  }))
  const structs = () =>
    events.map(({ type, kv, prev }) => ({
      type: type === 'PUT' ? undefined : 1,
      kv: structOf(KeyValue, kv),
      prev_kv: prev && structOf(KeyValue, prev),
    }))
  const end = { CompactRevision: 0, Canceled: false, Created: false, CancelReason: '' }
  show(command, {
    simple: () =>
      events.flatMap(({ type, kv, prev }) => [
        `${type}\n`,
        ...linesOf(prev === undefined ? [kv] : [prev, kv], { hex }),
      ]),
    json: () => ({ Header: header, Events: structs(), ...end }),
    rows: structs,
    fields: () =>
      [
        headerFields(header, hex),
        ...events.map(({ type, kv, prev }) =>
          [
            `"Type" : ${type}\n`,
            prev === undefined ? '' : kvFields(prev, hex, 'Prev'),
            kvFields(kv, hex),
          ].join(''),
        ),
      ].join(''),
  })
}

const GONE = { create_revision: 0n, version: 0n, value: new Uint8Array(0), lease: 0n } as const
