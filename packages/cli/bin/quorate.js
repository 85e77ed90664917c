#!/usr/bin/env node
// This file is plain JavaScript so that it starts on any version of Node. In an installed package,
// it runs dist/. In the repository, it runs the TypeScript in src/ directly. If the current Node
// cannot run TypeScript, it uses the Node binary that npm install provides.
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import * as module from 'node:module'
import { fileURLToPath } from 'node:url'

const source = new URL('../src/main.ts', import.meta.url)
const installed = new URL('../../../node_modules/node/bin/node', import.meta.url)
const canRun = process.features.typescript && module.registerHooks !== undefined

if (!existsSync(source)) {
  module.enableCompileCache?.()
  await import('../dist/main.js')
} else if (canRun) {
  module.enableCompileCache()
  const sources = (conditions) => [...conditions, '@quorate/source']
  module.registerHooks({
    resolve: (name, context, next) =>
      next(name, { ...context, conditions: sources(context.conditions) }),
  })
  await import(source.href)
} else if (existsSync(installed) && process.execPath !== fileURLToPath(installed)) {
  const args = [fileURLToPath(import.meta.url), ...process.argv.slice(2)]
  const child = spawn(fileURLToPath(installed), args, { stdio: 'inherit' })
  // The terminal sends SIGINT to both processes, so let the child handle it.
  process.on('SIGINT', () => {})
  process.on('SIGTERM', () => child.kill('SIGTERM'))
  child.on('exit', (code) => process.exit(code ?? 1))
} else {
  process.stderr.write(
    `quorate: Node ${process.version} cannot run TypeScript. Run npm install first, or use Node 22.18 or later.\n`,
  )
  process.exitCode = 1
}
