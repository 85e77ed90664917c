/**
 * Runs the calls against a single-member etcd and writes the outcomes to calls.ndjson: one row per
 * call, one column per entry of CALLERS. Run it with `node
 * test/worker/identity/permissions/record.ts`.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { etcdProgram } from '../../../etcd/build.ts'
import { Servers } from '../../../etcd/servers.ts'
import { Api } from '../../../harness/api.ts'
import { CALLS } from './calls.ts'
import { permissionTable } from './table.ts'

const servers = new Servers(etcdProgram('etcd'))
const dir = mkdtempSync(join(tmpdir(), 'quorate-record-'))
try {
  const lines: string[] = []
  for await (const row of permissionTable(Api.at(await servers.etcd(dir)), CALLS))
    lines.push(`${JSON.stringify(row)}\n`)
  writeFileSync(join(import.meta.dirname, 'calls.ndjson'), lines.join(''))
  console.log(`${lines.length} calls`)
} finally {
  servers.end()
  rmSync(dir, { recursive: true, force: true })
}
