/**
 * Generates the codec in test/proto/generated if it is missing or out of date. Tests use this codec
 * to check the handwritten decoders in src/etcd. The generated code is too large to commit, so
 * anything that needs it must run or import this module first.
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
    // Write atomically, because another process may be reading or generating the same file.
    const partial = join(ROOT, `${path}.${process.pid}`)
    writeFileSync(partial, content)
    renameSync(partial, join(ROOT, path))
  }
}
