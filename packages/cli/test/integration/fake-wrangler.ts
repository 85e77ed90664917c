/**
 * Stands in for wrangler and a Cloudflare account, whose state is account.json in $ACCOUNT. Like
 * wrangler, `deploy` keeps only secrets and crons, and `versions` commands leave triggers alone.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Binding {
  readonly name: string
  readonly type: string
  readonly [field: string]: unknown
}

export interface Account {
  /** If set, the login has several accounts, and every call must select this one. */
  id?: string
  versions: { bindings: Binding[]; script_runtime?: { limits?: object } }[]
  /** The indexes of the versions that share the traffic. */
  live: number[]
  workersDev?: boolean
  password?: string | undefined
  /** The API error code that every call fails with. */
  failure?: number
  /** The value of QUORATE_ROTATION. */
  marker?: string | undefined
  /** A secret that cannot be set. */
  rejectedSecret?: string | undefined
}

/** Runs one command. Returns the entry for wrangler's output file, or what it prints. */
export function fakeWrangler(args: readonly string[], input: () => string) {
  const file = join(process.env.ACCOUNT ?? '', 'account.json')
  const account: Account = JSON.parse(readFileSync(file, 'utf8'))
  const result = apply(account, args, input)
  writeFileSync(file, JSON.stringify(account))
  return result
}

function apply(account: Account, args: readonly string[], input: () => string) {
  const command = args[0] === 'deploy' ? 'deploy' : args.slice(0, 2).join(' ')
  const latest = account.versions.at(-1)?.bindings ?? []

  function upload(variables: [string, unknown][], others: Binding[] = [], limits?: object): number {
    const bindings = [
      { name: 'MEMBERS', type: 'durable_object_namespace', class_name: 'QuorateMember' },
      ...variables.map(([name, text]) => ({ name, type: 'plain_text', text })),
      ...others,
      ...latest.filter(({ type }) => type === 'secret_text'),
    ]
    return account.versions.push({ bindings, ...(limits && { script_runtime: { limits } }) }) - 1
  }

  if (account.id && account.id !== process.env.CLOUDFLARE_ACCOUNT_ID)
    return { type: 'command-failed' }
  const code = account.failure ?? (account.live.length === 0 && command !== 'deploy' ? 10007 : 0)
  if (code !== 0) return { type: 'command-failed', code }
  if (command === 'deploy') {
    const pairs = args.slice(args.indexOf('--var') + 1)
    account.live = [upload(pairs.map((pair) => pair.split(':') as [string, string]))]
    account.workersDev = true
    return { type: 'deploy', targets: [process.env.URL] }
  } else if (command === 'secret put') {
    if (args[2] === account.rejectedSecret) return { type: 'command-failed' }
    account[args[2] === 'QUORATE_ROTATION' ? 'marker' : 'password'] = input()
    if (!latest.some(({ name }) => name === args[2]))
      latest.push({ name: args[2] ?? '', type: 'secret_text' })
  } else if (command === 'secret delete') {
    account[args[2] === 'QUORATE_ROTATION' ? 'marker' : 'password'] = undefined
  } else if (command === 'deployments status') {
    const percentage = 100 / account.live.length
    const versions = account.live.map((id) => ({ version_id: String(id), percentage }))
    return { stdout: JSON.stringify({ versions }) }
  } else if (command === 'versions view') {
    return { stdout: JSON.stringify({ resources: account.versions[Number(args[2])] }) }
  } else if (command === 'versions upload') {
    const { vars, unsafe } = JSON.parse(readFileSync(args.at(-1) ?? '', 'utf8'))
    const id = upload(Object.entries(vars), unsafe?.bindings, unsafe?.metadata?.limits)
    return { type: 'version-upload', version_id: String(id) }
  } else if (command === 'versions deploy') account.live = [Number.parseInt(args[2] ?? '', 10)]
  return {}
}

if (process.argv[1]?.endsWith('fake-wrangler.ts')) {
  // wrangler would choose another Worker's name for some commands.
  if (process.env.CLOUDFLARE_ENV || process.env.WRANGLER_CI_OVERRIDE_NAME) process.exit(1)
  if (process.env.WRANGLER_CI_MATCH_TAG) process.exit(1)
  const { stdout, ...report } = fakeWrangler(process.argv.slice(2), () => readFileSync(0, 'utf8'))
  if (stdout) console.log(stdout)
  if (report.type)
    writeFileSync(process.env.WRANGLER_OUTPUT_FILE_PATH ?? '', `${JSON.stringify(report)}\n`)
  if (report.type === 'command-failed') process.exit(1)
}
