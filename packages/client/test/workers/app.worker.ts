/** An app that counts each visit exactly once. */
import { env } from 'cloudflare:workers'
import { type Binding, connect } from '../../src/index.ts'

const q = connect((env as { readonly QUORATE: Binding }).QUORATE)

export default {
  async fetch(): Promise<Response> {
    const visits = await q.stm(async (tx) => {
      const next = Number((await tx.get('visits'))?.text() ?? 0) + 1
      tx.put('visits', String(next))
      return next
    })
    return new Response(String(visits))
  },
}
