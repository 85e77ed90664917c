/**
 * Builds the working tree as the release that the upgrade test upgrades to. The build imitates the
 * next format, which adds one kind of entry: a marked put, which stores GATED_VALUE. Older code
 * would skip the mark and store the put's own value, so the members would diverge.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { MAX_MEMBERS } from '../../packages/server/src/cluster/options.ts'
import { bundleOptions } from '../../packages/server/src/runtime/bundle.ts'
import { CLUSTER_FORMAT } from '../../src/version.ts'
import { root } from '../harness/processes.ts'

export interface Build {
  readonly code: string
  /** The highest cluster format that the code supports. */
  readonly format: number
}

/** The new edge marks every put of this key. */
export const GATED_KEY = 'gated-by-the-next-format'
export const GATED_VALUE = 'applied by the new code'
const NEXT_FORMAT = CLUSTER_FORMAT + 1
/** The tag of a varint field that PutRequest does not have. */
const MARK = 15 << 3

/** The text to replace in each file, and its replacement. */
const PATCHES: Readonly<Record<string, readonly [string, string]>> = {
  'src/version.ts': [`CLUSTER_FORMAT = ${CLUSTER_FORMAT}`, `CLUSTER_FORMAT = ${NEXT_FORMAT}`],
  'src/worker/service/members.ts': [
    'export function buildCall(',
    `export function buildCall(...args) {
      const call = buildUnmarkedCall(...args)
      if (call.method !== Method.PUT) return call
      if (!new TextDecoder().decode(call.body).includes('${GATED_KEY}')) return call
      return { ...call, body: Uint8Array.of(${MARK}, 1, ...call.body), minFormat: ${NEXT_FORMAT} }
    }
    function buildUnmarkedCall(`,
  ],
  'src/etcd/requests.ts': [
    'export function decodePut(',
    `export function decodePut(message) {
      const put = decodeUnmarkedPut(message)
      if (message[0] !== ${MARK}) return put
      return { ...put, value: new TextEncoder().encode('${GATED_VALUE}') }
    }
    function decodeUnmarkedPut(`,
  ],
}

export async function buildNextRelease(): Promise<Build> {
  const unpatched = new Set(Object.keys(PATCHES))
  const patcher: Plugin = {
    name: 'next-format',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const name = relative(root, path)
        const patch = PATCHES[name]
        if (patch === undefined) return undefined
        const source = readFileSync(path, 'utf8')
        if (source.includes(patch[0])) unpatched.delete(name)
        return { contents: source.replace(...patch), loader: 'ts' }
      }),
  }
  const members = Array.from({ length: MAX_MEMBERS }, (_, i) => `m${i + 1}`)
  const { outputFiles } = await build({
    ...bundleOptions(join(root, 'src/worker/main.ts'), members, true),
    plugins: [patcher],
  })
  assert(unpatched.size === 0, `update the patch of ${[...unpatched]} in test/release/new-build.ts`)
  const [file] = outputFiles
  if (file === undefined) throw new Error('esbuild produced no output')
  return { code: file.text, format: NEXT_FORMAT }
}
