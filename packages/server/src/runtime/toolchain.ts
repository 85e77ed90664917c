/**
 * Finds the installed Wrangler and workerd, and rejects versions that are too old. The CLI, the
 * Vite plugin and the test helpers all use this module.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import manifest from '../../../../package.json' with { type: 'json' }

/** The oldest supported releases, which all use one workerd. test/publish/old-app has them. */
const OLDEST = {
  wrangler: manifest.peerDependencies.wrangler.replace('>=', ''),
  '@cloudflare/vitest-pool-workers': '0.21.3',
  miniflare: '5.20260811.1-alpha',
  workerd: '1.20260811.1',
} as const
type Tool = keyof typeof OLDEST

/** A tool is missing or too old. The message is shown to the user. */
export class ToolchainError extends Error {
  readonly problem: string
  readonly advice: string

  constructor(problem: string, advice: string) {
    super(`${problem}. ${advice}`)
    this.problem = problem
    this.advice = advice
  }
}

const here = dirname(fileURLToPath(import.meta.url))

/**
 * Returns the folder of the tool that code in `from` would import, or undefined if there is none.
 * Throws a ToolchainError if it is too old.
 */
export function findTool(tool: Tool, from: string): string | undefined {
  const folder = findPackage(tool, from)
  if (folder === undefined) return undefined
  const { version } = manifestIn(folder)
  if (isAtLeast(version, OLDEST[tool])) return folder
  const vitest =
    tool === '@cloudflare/vitest-pool-workers'
      ? ' It needs Vitest 4.1, and cloudflareTest() instead of defineWorkersConfig().'
      : ''
  throw new ToolchainError(
    `Quorate needs ${tool} ${OLDEST[tool]} or later, but ${folder} is version ${version}`,
    `Install ${tool}@latest with your package manager.${vitest}`,
  )
}

/** Throws a ToolchainError if the project's Wrangler is too old, or needs a newer Node.js. */
export function checkWrangler(dir: string): void {
  const folder = findTool('wrangler', dir)
  if (folder === undefined) return
  const [, oldest = '0'] = /^>=\s*([\d.]+)$/.exec(manifestIn(folder).engines?.node) ?? []
  if (isAtLeast(process.versions.node, oldest)) return
  throw new ToolchainError(
    `Wrangler needs Node.js ${oldest} or later, but this is ${process.versions.node}`,
    `Update Node.js, or give this project its own: npm install --save-dev node@${manifest.devDependencies.node}`,
  )
}

function manifestIn(folder: string) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
}

function isAtLeast(version: string, oldest: string): boolean {
  return oldest.localeCompare(version, 'en', { numeric: true }) <= 0
}

/**
 * Returns the path of the workerd binary for the project in `dir`. That is Wrangler's if possible,
 * because the top of `node_modules` may have another tool's workerd, or none.
 */
export function projectWorkerd(dir: string): string {
  const parent = findTool('wrangler', dir) ?? findTool('miniflare', dir) ?? dir
  const folder = findTool('workerd', parent)
  return folder === undefined ? ownWorkerd() : binaryIn(folder)
}

/** Returns the path of the workerd binary that is installed next to Quorate, perhaps globally. */
export function ownWorkerd(): string {
  const folder =
    findTool('workerd', here) ?? findTool('workerd', findTool('wrangler', here) ?? here)
  if (folder !== undefined) return binaryIn(folder)
  throw new ToolchainError(
    'workerd, the runtime for the members, is not installed',
    'Install Wrangler, or run "npm install --save-dev workerd". If Quorate is installed globally, use --global instead.',
  )
}

/** Throws a ToolchainError if the project's test pool, or else its Miniflare, is too old. */
export function checkTestRunner(dir: string): void {
  // Every release of the pool's successor is new enough.
  if (findPackage('@cloudflare/vitest-plugin', dir) !== undefined) return
  if (findTool('@cloudflare/vitest-pool-workers', dir) === undefined) findTool('miniflare', dir)
}

function binaryIn(folder: string): string {
  return createRequire(import.meta.url)(folder).default
}

/**
 * Returns the folder of the package that code in `from` would import. Unlike `require.resolve`,
 * this does not depend on the package's exports or on NODE_PATH.
 */
export function findPackage(name: string, from: string): string | undefined {
  const dir = resolve(from)
  const folder = join(dir, 'node_modules', name)
  // With pnpm, a package's dependencies are next to its real path.
  if (existsSync(join(folder, 'package.json'))) return realpathSync(folder)
  return dirname(dir) === dir ? undefined : findPackage(name, dirname(dir))
}
