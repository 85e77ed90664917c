import type { Client } from '@quorate/client'
import { Range, type RangeResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { toKeyValue } from '../output/entries.ts'
import { show } from '../output/show.ts'
import { usageError } from '../ranges.ts'
import { interruptSignal, whenAborted } from '../signals.ts'
import { rangeResponse } from './get.ts'

export function register(program: Command): void {
  const command = program
    .command('elect')
    .description(
      'Campaign in a leader election, or observe it. A winner stays leader until interrupted.',
    )
    .argument('<election>', 'name of the election')
    .argument('[proposal]', 'value to publish while leader')
    .option('-l, --listen', 'observe the election and print each new leader')
    .action(
      async (
        name: string,
        proposal: string | undefined,
        options: { readonly listen?: boolean },
      ) => {
        const { listen = false } = options
        if (listen === (proposal !== undefined))
          throw usageError('elect requires either a proposal or --listen, but not both')
        const client = await connect(command)
        const print = (response: RangeResponse) =>
          show(command, rangeResponse(response, globalsOf(command)))
        if (proposal === undefined) await observe(client, name, print)
        else await campaign(client, name, proposal, print)
      },
    )
  example(command, 'quorate elect scheduler host-7', 'quorate elect scheduler --listen')
}

async function campaign(
  client: Client,
  name: string,
  proposal: string,
  print: (response: RangeResponse) => void,
): Promise<void> {
  const signal = interruptSignal()
  await using leadership = await client.election(name).campaign(proposal, { signal, ttl: 60 })
  const key = `${name}/${leadership.lease.id.toString(16)}`
  print(await client.call(Range, { key: Buffer.from(key) }))
  await Promise.race([whenAborted(signal), whenAborted(leadership.lost)])
  if (!signal.aborted) throw new CommandError('elect: session expired')
}

async function observe(
  client: Client,
  name: string,
  print: (response: RangeResponse) => void,
): Promise<void> {
  const signal = interruptSignal()
  const { header } = await client.call(Range, { key: Buffer.from(name) }, { signal })
  for await (const leader of client.election(name).observe({ signal })) {
    if (leader === null || header === undefined) continue
    const kv = toKeyValue(leader)
    const key = Buffer.concat([Buffer.from(name), kv.key])
    const current = { ...header, revision: client.revision }
    print({ header: current, kvs: [{ ...kv, key }], more: false, count: 0n })
  }
}
