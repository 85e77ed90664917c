/** Adapts the edge's snapshot and restore code (src/worker) to the interface in edge-loader.ts. */
import '../harness/digest.ts'
import { concat } from '../../src/base/bytes.ts'
import { DEFAULT_CLUSTER } from '../../src/cluster/names.ts'
import { EtcdError } from '../../src/errors/index.ts'
import type { quorate } from '../../src/proto/generated/member.js'
import { restore } from '../../src/worker/admin/restore.ts'
import type { EdgePorts } from '../../src/worker/context/context.ts'
import { callOptions } from '../../src/worker/http/headers.ts'
import { notCreatedError } from '../../src/worker/routing/cluster-creation.ts'
import { openBackup } from '../../src/worker/service/backup.ts'
import { testBudget, testRequest } from '../worker/scope.ts'
import type { Edge } from './edge-loader.ts'

const BLOB_BYTES = 32 * 1024

export const edge: Edge = {
  async snapshot(client) {
    const chunks: Uint8Array[] = []
    const budget = { memory: testBudget(), account: { pool: DEFAULT_CLUSTER, name: '' } }
    const backup = await openBackup({ call: client }, callOptions(new Headers()), budget)
    for await (const chunk of backup.chunks(BLOB_BYTES)) chunks.push(chunk)
    return concat(chunks)
  },

  async restore(file, initialMember, create, now) {
    const ports = {
      // The cluster does not exist yet, so it has no root user.
      client: () => ({
        call: async () => notCreatedError({ cluster: DEFAULT_CLUSTER, key: DEFAULT_CLUSTER }),
      }),
      initialMember: () => ({ call: initialMember }),
      create: (_: string, __: unknown, restored: quorate.member.IRestored) => create(restored),
    } as unknown as EdgePorts<object>
    const request = new Request('http://localhost/clusters/default/restore', {
      method: 'POST',
      body: file as BodyInit,
    })
    const context = testRequest(ports, request)
    // Use the virtual clock, so that restored leases get their full TTL in virtual time. Also
    // silence the edge's log.
    const realNow = Date.now
    const { info, log } = console
    Object.assign(console, { info: () => {}, log: () => {} })
    Date.now = now
    try {
      const response = await restore(context)
      const text = await response.text()
      const { code = 0 } = JSON.parse(text) as { readonly code?: number }
      return { code, ok: response.status === 200, text }
    } catch (e) {
      // Convert the error as app.ts does.
      if (!(e instanceof EtcdError)) throw e
      return { code: e.code, ok: false, text: e.message }
    } finally {
      Date.now = realNow
      Object.assign(console, { info, log })
    }
  },
}
