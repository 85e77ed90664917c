import type { Client } from '@quorate/client'
import { CacheLifetimeResponse, GetCacheLifetime, SetCacheLifetime } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { globalsOf, parseDuration } from '../globals.ts'
import { example, prose } from '../help.ts'
import { reply } from '../output/message.ts'
import { warn } from '../output/terminal.ts'

/** How long the server may wait for the members, and then for a missing one's data to expire. */
const MEMBERS_MS = 35_000

export function register(program: Command): void {
  const command = program
    .command('cache-lifetime')
    .description(
      prose(`Show or set how long clients may serve cached keys.

A settled write takes slightly longer than this lifetime. Lowering it waits until the old lifetime
has passed. Requires the root role.`),
    )
    .argument('[duration]', 'new lifetime, from 0s to 5m', parseDuration)
    .action(async (ms: number | undefined) => {
      const client = await connect(command)
      const current = await client.call(GetCacheLifetime, {})
      const response = ms === undefined ? current : await set(command, client, current, ms)
      reply(command, CacheLifetimeResponse, response, {
        simple: () =>
          `cache lifetime: ${response.lifetime_ms} ms\nsettled writes wait: ${response.wait_ms} ms\n`,
      })
    })
  example(command, 'quorate cache-lifetime', 'quorate cache-lifetime 2s')
}

function set(
  command: Command,
  client: Client,
  { lifetime_ms, wait_ms }: CacheLifetimeResponse,
  ms: number,
): Promise<CacheLifetimeResponse> {
  if (ms < lifetime_ms)
    warn(`Waiting at least ${wait_ms} ms for copies with the old lifetime to expire.\n`)
  const timeout = wait_ms + MEMBERS_MS + globalsOf(command).commandTimeout
  // Larger values would wrap around. The server rejects anything near this limit.
  const request = { lifetime_ms: Math.min(Math.round(ms), 2 ** 32 - 1) }
  return client.call(SetCacheLifetime, request, { timeout })
}
