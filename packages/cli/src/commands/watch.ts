import type { Change, ChangeBatch, Client, QuorateError } from '@quorate/client'
import { KeyValue } from '@quorate/client/rpc'
import { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT, reportError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { splitWords, stdinLines } from '../input.ts'
import { headerFields, kvFields, kvLines, toKeyValue } from '../output/entries.ts'
import { quoted } from '../output/fields.ts'
import { toGoStruct } from '../output/json.ts'
import { show, write } from '../output/show.ts'
import { flushed, warn } from '../output/terminal.ts'
import { hintPrefix } from '../prefix-hint.ts'
import { parseInteger, parseKeyRange, usageError } from '../ranges.ts'
import { runCommand } from '../spawn.ts'

interface WatchOptions {
  readonly prefix?: boolean
  readonly rev?: bigint
  readonly prevKv?: boolean
  readonly progressNotify?: boolean
}

/** The range to watch, and the command to run for each event. */
interface WatchSpec extends WatchOptions {
  readonly key: string
  readonly end: string | undefined
  readonly run: readonly string[]
}

export function register(program: Command): void {
  const command = defineWatch(program.command('watch'))
    .description(
      prose(`Stream changes to a key or a range of keys until interrupted.

A command after -- runs for each event, with ETCD_WATCH_KEY, ETCD_WATCH_VALUE, ETCD_WATCH_EVENT_TYPE
and ETCD_WATCH_REVISION set. You can set ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END instead of
passing the key and range end as arguments.`),
    )
    .option('-i, --interactive', 'read watch requests from stdin, such as: watch foo --rev 2')
    .action(
      async (
        words: readonly string[],
        options: WatchOptions & { readonly interactive?: boolean },
      ) => {
        const client = await connect(command)
        if (options.interactive) return interactive(command, client)
        const { rawArgs } = program as unknown as { readonly rawArgs: readonly string[] }
        const spec = parseWatchSpec(words, rawArgs, options)
        if (spec.key.endsWith('/') && !spec.prefix && spec.end === undefined)
          void hintPrefix(client, spec.key)
        await follow(command, client, spec)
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
    .argument('[key...]', 'key to watch, and an optional range end (exclusive)')
    .option('--prefix', 'watch all keys with this prefix')
    .option('--rev <revision>', 'replay the changes from this revision on', parseInteger)
    .option('--prev-kv', 'also print what each change replaced')
    .option('--progress-notify', 'print periodic progress notifications')
}

/**
 * Parses the arguments of a watch. `words` holds the positional arguments, and `raw` also includes
 * the flags and the first `--`.
 */
function parseWatchSpec(
  words: readonly string[],
  raw: readonly string[],
  options: WatchOptions,
): WatchSpec {
  const dashes = raw.indexOf('--')
  const run = dashes < 0 ? [] : raw.slice(dashes + 1)
  if (dashes >= 0 && run.length === 0) throw usageError('missing command after --')
  const keys = words.slice(0, words.length - run.length)
  const { ETCDCTL_WATCH_KEY: variable, ETCDCTL_WATCH_RANGE_END: last } = process.env
  if (variable && keys.length > 0)
    throw usageError('a key argument cannot be used while ETCDCTL_WATCH_KEY is set')
  const [key, end, ...more] = variable ? [variable, last || undefined] : keys
  if (key === undefined || more.length > 0)
    throw usageError('watch requires a key and at most one range end')
  return { ...options, key, end, run }
}

async function interactive(command: Command, client: Client): Promise<void> {
  for await (const line of stdinLines()) {
    const [name, ...words] = splitWords(line)
    const reject = (reason: string) => warn(`Invalid command ${line} (${reason})\n`)
    if (name !== 'watch') {
      reject('only watch is supported')
      continue
    }
    let spec: WatchSpec | undefined
    const parser = defineWatch(new Command('watch')).exitOverride()
    parser.configureOutput({ outputError: () => {} })
    parser.action((keys: readonly string[], options: WatchOptions) => {
      spec = parseWatchSpec(keys, words, options)
    })
    try {
      parser.parse(words, { from: 'user' })
    } catch (error) {
      reject((error as Error).message)
    }
    if (spec === undefined) continue
    follow(command, client, spec).catch((error) => {
      reportError(error)
      process.exit()
    })
  }
  throw new CommandError('unexpected end of input', EXIT.badInput)
}

/** Prints events until the watch is canceled, then prints the reason. */
async function follow(command: Command, client: Client, spec: WatchSpec): Promise<void> {
  const { key, end, prefix, rev, prevKv, progressNotify, run } = spec
  const range = parseKeyRange(key, end, prefix ? { prefix } : {})
  const from = range.range_end?.length ? { from: range.key, to: range.range_end } : range.key
  try {
    const watcher = await client.watch(from, { startRevision: rev || undefined, previous: prevKv })
    for await (const changes of watcher.batches()) {
      if (changes.changes.length > 0) printEvents(command, changes)
      else if (progressNotify) write(`progress notify: ${changes.revision}\n`)
      // Flush first, so that the command's output follows the event.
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
  const env = {
    ...process.env,
    ETCD_WATCH_REVISION: String(header?.revision),
    ETCD_WATCH_EVENT_TYPE: quoted(type.toUpperCase()),
    ETCD_WATCH_KEY: quoted(keyBytes),
    ETCD_WATCH_VALUE: quoted(entry?.value ?? ''),
  }
  const code = await runCommand(command, { env, stdin: 'ignore' })
  if (code !== 0) throw new CommandError(`${command.join(' ')}: exit status ${code}`)
}

function printEvents(command: Command, { changes, header }: ChangeBatch): void {
  const { hex } = globalsOf(command)
  const events = changes.map(({ type, keyBytes, revision, entry, previous }) => ({
    type: type.toUpperCase(),
    kv:
      entry === null ? { ...TOMBSTONE, key: keyBytes, mod_revision: revision } : toKeyValue(entry),
    prev: previous === null ? undefined : toKeyValue(previous),
  }))
  const structs = () =>
    events.map(({ type, kv, prev }) => ({
      type: type === 'PUT' ? undefined : 1,
      kv: toGoStruct(KeyValue, kv),
      prev_kv: prev && toGoStruct(KeyValue, prev),
    }))
  const end = { CompactRevision: 0, Canceled: false, Created: false, CancelReason: '' }
  show(command, {
    simple: () =>
      events.flatMap(({ type, kv, prev }) => [
        `${type}\n`,
        ...kvLines(prev === undefined ? [kv] : [prev, kv], { hex }),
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

const TOMBSTONE = { create_revision: 0n, version: 0n, value: new Uint8Array(0), lease: 0n } as const
