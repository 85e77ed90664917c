/**
 * The real Worker, whose members have no client URLs, as on Cloudflare. It also has these faults:
 *
 * - Applying a put of the key `poison` throws.
 * - The member m3 stores another value for the key `diverge` than the others do. This needs
 *   `--separate`, which gives each member its own copy of this module.
 *
 * `POST /deploy` restarts the members with a version that can apply `poison`. With `?old`, that
 * version does not support the format of their data.
 */
import { textOf } from '../../../../src/base/bytes.ts'
import { QuorateMember as Member } from '../../../../src/durable/index.ts'
import { VersionWriter } from '../../../../src/mvcc/state/writer.ts'
import worker, { type Env } from '../../../../src/worker/index.ts'

const RESTART = 'http://restart.test'

const objects = new Set<string>()
let version: 'faulty' | 'fixed' | 'old' = 'faulty'

const { put } = VersionWriter.prototype
VersionWriter.prototype.put = function (
  this: VersionWriter,
  ...[request, ...rest]: Parameters<typeof put>
) {
  const key = textOf(request.key)
  if (key === 'poison' && version === 'faulty') throw new TypeError('planted bug')
  const value = key === 'diverge' && objects.has('default/m3') ? Uint8Array.of(0) : request.value
  return put.call(this, { ...request, value }, ...rest)
}

export class QuorateMember extends Member {
  protected override config(object: string) {
    objects.add(object)
    const config = { ...super.config(object), clientURLs: new Map() }
    return version === 'old' ? { ...config, maxFormat: 1 } : config
  }

  override async fetch(request: Request): Promise<Response> {
    if (request.url.startsWith(RESTART)) this.ctx.abort('deploy')
    return super.fetch(request)
  }
}

export default {
  async fetch(request, env, ctx) {
    const { pathname, search } = new URL(request.url)
    const deployed = { ...env, QUORATE_CLIENT_URLS: '' }
    if (pathname !== '/deploy') return worker.fetch(request, deployed, ctx)
    version = search === '?old' ? 'old' : 'fixed'
    const restart = (name: string) => env.MEMBERS.get(env.MEMBERS.idFromName(name)).fetch(RESTART)
    await Promise.allSettled([...objects].map(restart))
    return new Response()
  },
} satisfies ExportedHandler<Env>
