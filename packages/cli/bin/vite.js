// The Vite plugin. It runs `quorate dev` in a child process, because a cluster takes over its
// process. This file is plain JavaScript so that it needs no build.
import { fork } from 'node:child_process'
import { once } from 'node:events'

// Vite may load this module again when it restarts. It configures the new server before it closes
// the old one, so a cluster that counts its users keeps running.
const CLUSTERS = Symbol.for('quorate.vite.clusters')
globalThis[CLUSTERS] ??= new Map()
const clusters = globalThis[CLUSTERS]

export function quorate({ seed, args = [] } = {}) {
  return {
    name: 'quorate',
    enforce: 'pre',
    apply: (_, { command, isPreview }) => command === 'serve' && !isPreview && !process.env.VITEST,
    async configureServer(server) {
      const { root, logger } = server.config
      const cluster = clusters.get(root) ?? start(root, seed ? ['--seed', seed, ...args] : args)
      const url = await cluster.url
      cluster.users++
      const { printUrls } = server
      server.printUrls = () => {
        printUrls()
        logger.info(`  \u279c  Quorate: ${url}/ui`)
      }
    },
    // Vite calls this once for each server that it closes.
    async buildEnd() {
      const cluster = clusters.get(this.environment.config.root)
      if (cluster !== undefined && --cluster.users === 0) await cluster.stop()
    },
  }
}

function start(root, args) {
  const child = fork(new URL('quorate.js', import.meta.url), ['dev', ...args], {
    cwd: root,
    execArgv: [],
    // In the app's environment, PORT is the app's port.
    env: { ...process.env, PORT: undefined },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
  const exited = once(child, 'exit').finally(() => clusters.delete(root))
  const cluster = {
    users: 0,
    url: Promise.race([
      once(child, 'message').then(([{ url }]) => url),
      exited.then(() =>
        Promise.reject(new Error('Quorate failed to start. See its output above.')),
      ),
    ]),
    stop() {
      child.kill()
      return exited
    },
  }
  clusters.set(root, cluster)
  return cluster
}
