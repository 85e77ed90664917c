/** An npm registry that offers exactly the versions in this repository's lock file. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { root } from './processes.ts'

interface Locked {
  readonly name?: string
  readonly version: string
  readonly integrity?: string
}

/**
 * Starts the registry. It serves only metadata: npm finds each tarball in its cache by integrity,
 * or else downloads it from the configured registry. `requested` lists the names that npm looked up.
 */
export async function lockedRegistry() {
  const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'))
  const packages: Record<string, Locked> = lock.packages
  const upstream = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' })
  const requested: string[] = []
  const server = createServer((request, response) => {
    const name = decodeURIComponent(request.url?.slice(1) ?? '')
    requested.push(name)
    const versions = Object.entries(packages)
      .filter(([path, { integrity }]) => integrity && path.endsWith(`node_modules/${name}`))
      .map(([, { integrity, ...entry }]) => {
        const file = `${name.split('/').at(-1)}-${entry.version}.tgz`
        const tarball = `${upstream.trim().replace(/\/$/, '')}/${name}/-/${file}`
        return [entry.version, { ...entry, name, dist: { integrity, tarball } }]
      })
    response.writeHead(versions.length > 0 ? 200 : 404, { 'cache-control': 'no-store' })
    response.end(JSON.stringify({ name, versions: Object.fromEntries(versions) }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const env = {
    npm_config_registry: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    npm_config_replace_registry_host: 'never',
    npm_config_update_notifier: 'false',
  }
  return { env, requested, close: () => server.close().closeAllConnections() }
}
