import type { Plugin } from 'vite'

export interface QuoratePluginOptions {
  /** The schemas to publish on start and on change, such as `{ 'shop/': 'src/config.ts' }`. */
  readonly schemas?: Readonly<Record<string, string>>
  /** A file to import into a new cluster, relative to Vite's root. */
  readonly seed?: string
  /** More flags for `quorate dev`, such as `['--port', '4000']`. */
  readonly args?: readonly string[]
}

/** Runs a local Quorate cluster for as long as Vite's dev or preview server runs. */
export function quorate(options?: QuoratePluginOptions): Plugin
