/**
 * The real Worker with two faults: applying a put of the key `poison` throws until `POST /fix`, and
 * a database cannot exceed MAX_BYTES. `POST /fix` also restarts the members, as a deploy does.
 */
import { textOf } from '../../../src/base/bytes.ts'
import { QuorateMember as Member } from '../../../src/durable/index.ts'
import { VersionWriter } from '../../../src/mvcc/state/writer.ts'
import type { Ports, Sql } from '../../../src/ports.ts'
import worker, { type Env } from '../../../src/worker/index.ts'

const RESTART = 'http://restart.test'
const MAX_BYTES = 4_000_000

let isFixed = false
const { put } = VersionWriter.prototype
VersionWriter.prototype.put = function (this: VersionWriter, ...args: Parameters<typeof put>) {
  if (!isFixed && textOf(args[0].key) === 'poison') throw new TypeError('planted bug')
  return put.apply(this, args)
}

export class QuorateMember extends Member {
  protected override ports(object: string): Ports {
    const ports = super.ports(object)
    const { sql } = ports
    const run: Sql['run'] = (text, ...bindings) => {
      sql.run(text, ...bindings)
      if (sql.size > MAX_BYTES) throw new Error('database or disk is full: SQLITE_FULL')
    }
    return { ...ports, sql: Object.assign(Object.create(sql) as Sql, { run }) }
  }

  override async fetch(request: Request): Promise<Response> {
    if (request.url.startsWith(RESTART)) this.ctx.abort('deploy')
    return super.fetch(request)
  }
}

export default {
  async fetch(request, env, ctx) {
    if (new URL(request.url).pathname !== '/fix') return worker.fetch(request, env, ctx)
    isFixed = true
    const restart = (name: string) =>
      env.MEMBERS.get(env.MEMBERS.idFromName(`default/${name}`)).fetch(RESTART)
    await Promise.allSettled(['m1', 'm2', 'm3'].map(restart))
    return new Response()
  },
} satisfies ExportedHandler<Env>
