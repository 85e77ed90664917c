import { ApiKeyCreate, ApiKeyList, ApiKeyRevoke } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { example, prose } from '../help.ts'
import { callAndReply } from '../output/message.ts'
import { printable, warn } from '../output/terminal.ts'

export function register(program: Command): void {
  const apiKey = program
    .command('api-key')
    .description('Manage API keys, for Workers, servers and CI jobs.')
  create(apiKey)
  list(apiKey)
  revoke(apiKey)
}

function create(apiKey: Command): void {
  const command = apiKey
    .command('create')
    .description(
      prose(`Create an API key, and print it once.

The key has its user's permissions, but cannot change users, roles or API keys. It works until you
revoke it or delete the user. Requires the root role.`),
    )
    .argument('<name>', 'a name that is unique in the cluster')
    .requiredOption('--for <user>', 'the user that the key belongs to')
    .action(async (name: string, { for: user }: { readonly for: string }) => {
      await callAndReply(command, ApiKeyCreate, { name, user }, ({ api_key }) => ({
        simple: () => `${api_key}\n`,
      }))
      warn('Save this API key now. It cannot be shown again.\n')
    })
  example(command, 'quorate api-key create github-actions --for ci')
}

function list(apiKey: Command): void {
  const command = apiKey
    .command('list')
    .description('List the name, user and creation time of each API key.')
    .action(() =>
      callAndReply(command, ApiKeyList, {}, ({ api_keys }) => {
        const rows = api_keys.map(({ name, user, created_ms }) => ({
          name,
          user,
          created: new Date(Number(created_ms)).toJSON(),
        }))
        return {
          simple: () => rows.map((row) => `${printable(Object.values(row).join(', '))}\n`).join(''),
          rows: () => rows,
        }
      }),
    )
  example(command, 'quorate api-key list')
}

function revoke(apiKey: Command): void {
  const command = apiKey
    .command('revoke')
    .description('Revoke an API key. Its caches get no more changes.')
    .argument('<name>')
    .action((name: string) =>
      callAndReply(command, ApiKeyRevoke, { name }, `API key ${name} revoked\n`),
    )
  example(command, 'quorate api-key revoke github-actions')
}
