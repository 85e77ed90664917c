import type { Plugin } from 'vite'

export interface QuoratePluginOptions {
  /** A file to import into a new cluster, relative to Vite's root. */
  readonly seed?: string
  /** More flags for `quorate dev`, such as `['--port', '4000']`. */
  readonly args?: readonly string[]
}

/** Runs a local Quorate cluster for as long as Vite's dev server runs. */
export function quorate(options?: QuoratePluginOptions): Plugin
