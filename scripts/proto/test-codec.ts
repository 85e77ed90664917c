/**
 * Generates test/proto/generated if it is missing or stale. src/etcd decodes etcd's messages by
 * hand, and the tests compare it with this codec. It is too large to commit, so everything that
 * needs it runs or imports this module first.
 */
import { mkdirSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { codecFiles, ROOT } from './codec.ts'

const FOLDER = 'test/proto/generated'
const INPUTS = ['src/proto/etcd.proto', 'scripts/proto/codec.ts', 'package-lock.json']

function modifiedAt(path: string): number {
  return statSync(join(ROOT, path), { throwIfNoEntry: false })?.mtimeMs ?? 0
}

// etcd.js is written last.
if (INPUTS.some((input) => modifiedAt(input) > modifiedAt(`${FOLDER}/etcd.js`))) {
  mkdirSync(join(ROOT, FOLDER), { recursive: true })
  for (const [path, content] of codecFiles('etcd', FOLDER)) {
    // Another process may read or generate the same file at this moment.
    const partial = join(ROOT, `${path}.${process.pid}`)
    writeFileSync(partial, content)
    renameSync(partial, join(ROOT, path))
  }
}
