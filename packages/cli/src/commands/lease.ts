import { setTimeout as sleep } from 'node:timers/promises'
import {
  LeaseGrant,
  LeaseKeepAlive,
  LeaseLeases,
  LeaseRevoke,
  LeaseRevokeResponse,
  LeaseTimeToLive,
  type ResponseHeader,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT, orExit } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { headerFields } from '../output/entries.ts'
import { quoted } from '../output/fields.ts'
import { reply } from '../output/message.ts'
import { show, write } from '../output/show.ts'
import { parseHexId, parseInteger } from '../ranges.ts'

export function register(program: Command): void {
  const lease = program.command('lease').description('Grant, revoke, inspect and renew leases.')
  grant(lease)
  revoke(lease)
  timeToLive(lease)
  list(lease)
  keepAlive(lease)
}

/** Formats a lease ID as 16 hexadecimal digits. */
function formatLeaseId(id: bigint): string {
  return id.toString(16).padStart(16, '0')
}

/** Inlines the header's fields into the response, as Go does for an embedded struct. */
function withHeader(header: ResponseHeader | undefined, rest: object): object {
  return { ...header, ...rest }
}

function idField(id: bigint, hex?: boolean): string {
  return `"ID" : ${hex ? formatLeaseId(id) : id}\n`
}

function grant(lease: Command): void {
  const command = lease
    .command('grant')
    .description('Create a lease. Keys attached to it are deleted when it expires.')
    .argument('<ttl>', 'time to live in seconds', parseInteger)
    .option('--fixed', 'expire on time: neither a keep-alive nor a failover extends the lease')
    .action(async (ttl: bigint, { fixed }: { readonly fixed?: boolean }) => {
      const client = await connect(command)
      const call = client.call(LeaseGrant, { TTL: ttl, quorate_fixed: fixed })
      const { header, ID, TTL } = await orExit(EXIT.error, call, 'failed to grant lease: ')
      show(command, {
        simple: () => `lease ${formatLeaseId(ID)} granted with TTL(${TTL}s)\n`,
        json: () => withHeader(header, { ID, TTL, Error: '' }),
        fields: (hex) => `${headerFields(header, hex)}${idField(ID, hex)}"TTL" : ${TTL}\n`,
      })
    })
  example(command, 'quorate lease grant 60', 'quorate lease grant 86400 --fixed')
}

function revoke(lease: Command): void {
  const command = lease
    .command('revoke')
    .description('Revoke a lease and delete its keys.')
    .argument('<id>', 'lease ID in hexadecimal', parseHexId)
    .action(async (ID: bigint) => {
      const call = (await connect(command)).call(LeaseRevoke, { ID })
      const response = await orExit(EXIT.error, call, 'failed to revoke lease: ')
      reply(command, LeaseRevokeResponse, response, {
        simple: () => `lease ${formatLeaseId(ID)} revoked\n`,
      })
    })
  example(command, 'quorate lease revoke 694d5765fc71500b')
}

function timeToLive(lease: Command): void {
  const command = lease
    .command('timetolive')
    .description('Show the remaining TTL of a lease.')
    .argument('<id>', 'lease ID in hexadecimal', parseHexId)
    .option('--keys', 'list the keys attached to the lease')
    .action(async (id: bigint, options: { readonly keys?: boolean }) => {
      const client = await connect(command)
      const call = client.call(LeaseTimeToLive, { ID: id, keys: options.keys })
      const { header, ID, TTL, grantedTTL, keys } = await orExit(EXIT.badConnection, call)
      const attached = keys.flatMap((key, i) => (i === 0 ? [key] : [' ', key]))
      show(command, {
        simple: () => {
          if (grantedTTL === 0n && TTL === -1n)
            return `lease ${formatLeaseId(ID)} already expired\n`
          const text = `lease ${formatLeaseId(ID)} granted with TTL(${grantedTTL}s), remaining(${TTL}s)`
          return options.keys ? [text, ', attached keys([', ...attached, '])\n'] : `${text}\n`
        },
        json: () =>
          withHeader(header, {
            id: ID,
            ttl: TTL,
            'granted-ttl': grantedTTL,
            keys: keys.length ? keys : null,
          }),
        fields: (hex) => {
          const names = keys.map((key) => `"Key" : ${quoted(key)}\n`)
          return [
            headerFields(header, hex),
            idField(ID, hex),
            `"TTL" : ${TTL}\n"GrantedTTL" : ${grantedTTL}\n`,
            ...names,
          ].join('')
        },
      })
    })
  example(command, 'quorate lease timetolive 694d5765fc71500b --keys')
}

function list(lease: Command): void {
  const command = lease
    .command('list')
    .description('List the IDs of the leases.')
    .action(async () => {
      const call = (await connect(command)).call(LeaseLeases, {})
      const { header, leases } = await orExit(EXIT.badConnection, call)
      show(command, {
        simple: () =>
          [`found ${leases.length} leases`, ...leases.map(({ ID }) => formatLeaseId(ID)), ''].join(
            '\n',
          ),
        json: () => withHeader(header, { leases: leases.map(({ ID }) => ({ id: ID })) }),
        rows: () => leases.map(({ ID }) => ({ id: ID })),
        fields: (hex) =>
          headerFields(header, hex) + leases.map(({ ID }) => idField(ID, hex)).join(''),
      })
    })
  example(command, 'quorate lease list')
}

function keepAlive(lease: Command): void {
  const command = lease
    .command('keep-alive')
    .description('Renew a lease until interrupted.')
    .argument('<id>', 'lease ID in hexadecimal', parseHexId)
    .option('--once', 'renew the lease once and exit')
    .action(async (ID: bigint, { once }: { readonly once?: boolean }) => {
      const client = await connect(command)
      const { commandTimeout } = globalsOf(command)
      for (let timeout = commandTimeout; ; ) {
        const call = client.call(LeaseKeepAlive, { ID }, { timeout })
        const { header, TTL } = await orExit(EXIT.badConnection, call)
        if (TTL <= 0n && once)
          throw new CommandError('etcdserver: requested lease not found', EXIT.badConnection)
        if (TTL <= 0n) break
        show(command, {
          simple: () => `lease ${formatLeaseId(ID)} keepalived with TTL(${TTL})\n`,
          json: () => withHeader(header, { ID, TTL }),
          fields: (hex) => `${headerFields(header, hex)}${idField(ID, hex)}"TTL" : ${TTL}\n`,
        })
        if (once) return
        const third = (Number(TTL) * 1000) / 3
        await sleep(third)
        // Keep retrying for as long as the lease can survive without a renewal.
        timeout = Math.max(commandTimeout, 2 * third)
      }
      if (globalsOf(command).writeOut === 'simple')
        write(`lease ${formatLeaseId(ID)} expired or revoked.\n`)
    })
  example(command, 'quorate lease keep-alive 694d5765fc71500b')
}
