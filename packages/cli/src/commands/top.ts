import { setTimeout as pause } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import { parseDuration } from '../globals.ts'
import { example, prose } from '../help.ts'
import { paintFor, printable } from '../output/terminal.ts'
import { interruptSignal } from '../signals.ts'
import { renderTop } from '../top/draw.ts'
import { type ClusterSample, createSampler } from '../top/sample.ts'

export function register(program: Command): void {
  const command = program
    .command('top')
    .description(
      prose(`Show live member status, request rates and latency.

LAG is the number of log entries that a member is behind the leader. RTT is the round-trip time to
the member. In a terminal, the display refreshes until you press q. Otherwise, it prints once.

Polling keeps the members awake. If the deployment has a password, request metrics require --user
root.`),
    )
    .addOption(
      new Option('--interval <time>', 'refresh interval')
        .argParser(parseDuration)
        .default(2000, '2s'),
    )
    .action(async ({ interval }: { readonly interval: number }) => {
      const poll = await createSampler(command)
      const first = await poll()
      const isScreen = process.stdout.isTTY && process.stdin.isTTY && process.env.TERM !== 'dumb'
      if (isScreen) return live(poll, first, interval)
      await pause(interval)
      const size = { columns: Number.POSITIVE_INFINITY, rows: Number.POSITIVE_INFINITY }
      const lines = renderTop(await poll(), first, size, paintFor(process.stdout))
      process.stdout.write(`${lines.join('\n')}\n`)
    })
  example(command, 'quorate top', 'quorate top --interval 10s')
}

/** Escape sequences that enter and leave the alternate screen, with the cursor hidden. */
const [ENTER, LEAVE] = ['\x1b[?1049h\x1b[?25l', '\x1b[?25h\x1b[?1049l']

async function live(
  poll: () => Promise<ClusterSample>,
  first: ClusterSample,
  interval: number,
): Promise<void> {
  const { stdin, stdout } = process
  const signal = interruptSignal()
  const quit = new AbortController()
  const stopped = AbortSignal.any([signal, quit.signal])
  let [before, now]: [ClusterSample | undefined, ClusterSample] = [undefined, first]
  let problem = ''
  const draw = (): void => {
    const size = { columns: stdout.columns, rows: stdout.rows - 2 }
    const lines = renderTop(now, before, size, paintFor(stdout))
    const last = paintFor(stdout)('dim', problem.slice(0, size.columns) || 'q: quit')
    // Overwrite the screen instead of clearing it, to avoid flicker.
    stdout.write(`\x1b[H${[...lines, '', last].join('\x1b[K\n')}\x1b[K\x1b[J`)
  }
  // In raw mode, Ctrl-C arrives as input instead of as a signal.
  const onKey = (key: Buffer): void => {
    if (['q', '\x03', '\x04'].includes(key.toString())) quit.abort()
  }
  const restoreScreen = (): void => {
    stdin.setRawMode(false)
    stdout.write(LEAVE)
  }
  stdin.setRawMode(true).on('data', onKey)
  stdout.write(ENTER)
  process.once('exit', restoreScreen)
  stdout.on('resize', draw)
  while (!stopped.aborted) {
    draw()
    await pause(interval, undefined, { signal: stopped }).catch(() => {})
    if (stopped.aborted) break
    try {
      const next = await poll()
      before = now
      now = next
      problem = ''
    } catch (error) {
      problem = `Refresh failed: ${printable((error as Error).message)}`
    }
  }
}
