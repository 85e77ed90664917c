/** Runs statements in a Durable Object, and returns the rows that workerd counts for each. */
import { DurableObject } from 'cloudflare:workers'

interface Statement {
  readonly sql: string
  readonly bindings: readonly (string | number | null | number[])[]
  /** How many rows to ask the cursor for. */
  readonly steps: number
}

export class Database extends DurableObject {
  replay(statements: readonly Statement[]) {
    return statements.map(({ sql, bindings, steps }) => {
      const values = bindings.map((value) => (Array.isArray(value) ? new Uint8Array(value) : value))
      const cursor = this.ctx.storage.sql.exec(sql, ...values)
      const rows = cursor.raw()
      for (let i = 0; i < steps; i++) rows.next()
      return { read: cursor.rowsRead, written: cursor.rowsWritten }
    })
  }
}

export default {
  async fetch(request, { DATABASE }) {
    return Response.json(await DATABASE.getByName('only').replay(await request.json()))
  },
} satisfies ExportedHandler<{ DATABASE: DurableObjectNamespace<Database> }>
