/** The service binding that `npm start` serves by default. */
// @module-tag release
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@quorate/client'
import { expect } from 'vitest'
import { MAX_MEMBERS } from '../../../packages/server/src/cluster/options.ts'
import { freePorts } from '../../harness/ports.ts'
import { kill, launch, processesIn, root, SERVER, waitForUrl } from '../../harness/processes.ts'
import { test } from './fixtures.ts'

const POLL = { timeout: 120_000, interval: 100 }
const READY = /Ready on .*?(http:[\d/.:]+)/
const APP = `import { connect } from '@quorate/client'
export default { fetch: async (_, env) => new Response(await connect(env.Q).get('name').text()) }`
const CONFIG = {
  name: 'app',
  main: 'index.js',
  compatibility_date: '2026-09-30',
  alias: { '@quorate/client': join(root, 'packages/client/src/index.ts') },
  services: [
    { binding: 'Q', service: 'quorate', entrypoint: 'QuorateBinding', props: { user: 'app' } },
  ],
}

test('the first cluster keeps the binding until it is killed', async ({ dir }) => {
  const env = {
    XDG_CONFIG_HOME: join(dir, 'config'),
    CLOUDFLARE_DEV_REGISTRY_PATH: join(dir, 'registry'),
    WRANGLER_REGISTRY_PATH: join(dir, 'registry'),
    WRANGLER_SEND_METRICS: 'false',
    CLOUDFLARE_CF_FETCH_ENABLED: 'false',
  }
  const startNamed = async (name: string) => {
    const [port] = await freePorts(MAX_MEMBERS + 2)
    const flags = ['--port', `${port}`, '--members', '1', '--data-dir', join(dir, name)]
    const started = launch('node', [...SERVER, 'cluster', ...flags], env)
    const url = await waitForUrl(started)
    await connect({ url, timeout: POLL.timeout }).put('name', name)
    return started.output()
  }
  expect(await startNamed('first')).toContain('Binding      service "quorate"')
  expect(await startNamed('second')).toContain(
    `service bindings are off, because the cluster in ${join(dir, 'first')} already serves "quorate"`,
  )

  writeFileSync(join(dir, 'index.js'), APP)
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify(CONFIG))
  const ports = ['--ip', '127.0.0.1', '--port', '0', '--inspector-port', '0']
  const app = launch('wrangler', ['dev', '--cwd', dir, ...ports], env)
  try {
    await expect.poll(app.output, POLL).toMatch(READY)
    const read = async () => (await fetch(READY.exec(app.output())?.[1] ?? '')).text()
    await expect.poll(read, POLL).toBe('first')

    // The bridge leads a process group. Killing that first leaves its registration behind.
    for (const { pid } of processesIn(join(dir, 'first/run/bridge.cjs'))) kill(-pid, 'SIGKILL')
    for (const { pid } of processesIn(join(dir, 'first'))) kill(pid, 'SIGKILL')
    expect(await startNamed('third')).toContain('was registered by a killed cluster')
    await expect.poll(read, POLL).toBe('third')
  } finally {
    app.child.kill()
    await app.exited
    for (const { pid } of processesIn(join(dir, 'third/run/bridge.cjs'))) kill(-pid, 'SIGKILL')
  }
}, 600_000)
