/**
 * `npm run test:alerts`: tests the rules in docs/alerts.yml with a real Prometheus. It injects
 * faults into a cluster one at a time, and checks that each alert fires and then resolves.
 *
 * Set `PROMETHEUS` to the path of the binary if it is not in PATH. The rules are sped up so that
 * minutes become seconds and hours become one minute. Pass alert names to test only those alerts.
 * The last line of output is "N passed, N failed".
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect as openSocket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '../test/harness/ports.ts'

const WAIT_MS = 120_000
const MEMBERS = ['m1', 'm2', 'm3'] as const
const MIB = 1024 * 1024
const QUOTA_MIB = 64

const dir = mkdtempSync(join(tmpdir(), 'quorate-alerts-'))
const data = join(dir, 'data')
const children: ChildProcess[] = []

function run(command: string, ...args: string[]): { child: ChildProcess; output: () => string } {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] })
  children.push(child)
  let output = ''
  child.once('error', (error) => {
    output += error.message
  })
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text
    })
  return { child, output: () => output }
}

/** Polls a condition. Returns false if it does not become true within WAIT_MS. */
async function until(isTrue: () => unknown): Promise<boolean> {
  const end = performance.now() + WAIT_MS
  while (!(await isTrue())) {
    if (performance.now() > end) return false
    await sleep(250)
  }
  return true
}

/** Returns the rules with shorter durations. Hourly thresholds are scaled to fit one minute. */
function fastRules(): string {
  return readFileSync('docs/alerts.yml', 'utf8')
    .replace(/(\[|for: )(\d+)m/g, '$1$2s')
    .replace(/\b[16]h\b/g, '1m')
    .replace('> 600', '> 10')
    .replace('< 360', '< 60')
}

const entry = 'test/harness/apply-bug.worker.ts'
const options = ['--port', '0', '--data-dir', data, '--separate', '--entry', entry]
const server = run('npm', 'start', '--', ...options, '--quota-backend-bytes', `${QUOTA_MIB * MIB}`)
let url = ''

async function call(path: string, body: object, at = url): Promise<Record<string, unknown>> {
  const signal = AbortSignal.timeout(20_000)
  const request = { method: 'POST', body: JSON.stringify(body), signal }
  const response = await fetch(at + path, request).catch(() => null)
  const json = await response?.json().catch(() => null)
  return (json ?? {}) as Record<string, unknown>
}
const put = (key: string, bytes = 10) =>
  call('/v3/kv/put', { key: btoa(key), value: btoa('x'.repeat(bytes)) })

/** Types a command into the terminal of `npm start -- --separate`. */
const terminal = (line: string) => void server.child.stdin?.write(`${line}\n`)
const heal = () => terminal('r')

/** Runs `action` every `ms` milliseconds until the returned function is called. */
function repeat(action: () => unknown, ms: number): () => void {
  let isRunning = true
  void (async () => {
    while (isRunning) {
      void action()
      await sleep(ms)
    }
  })()
  return () => {
    isRunning = false
  }
}

async function leader(): Promise<string> {
  for (;;) {
    for (const name of MEMBERS) {
      const status = await call('/v3/maintenance/status', {}, `${url}/members/${name}`)
      const { member_id: id } = (status.header ?? {}) as { member_id?: string }
      if (id !== undefined && id === status.leader) return name
    }
    await sleep(200)
  }
}

function pidOf(name: string): number {
  const members = JSON.parse(readFileSync(join(data, 'members.json'), 'utf8'))
  return members.find((member: { name: string }) => member.name === name).pid
}

/** Suspends a member's process briefly, as if its thread were busy. */
async function stall(name: string, ms: number): Promise<void> {
  process.kill(pidOf(name), 'SIGSTOP')
  await sleep(ms)
  process.kill(pidOf(name), 'SIGCONT')
}

async function fill(mebibytes: number): Promise<void> {
  for (let i = 0; i < mebibytes; i++) await put(`fill/${i % 8}`, MIB)
}

/** Deletes and compacts the keys that `fill` wrote, and disarms the alarms that block writes. */
async function freeSpace(): Promise<void> {
  const range = { key: btoa('fill/'), range_end: btoa('fill0') }
  const { header } = await call('/v3/kv/deleterange', range)
  const { revision } = header as { revision: string }
  await call('/v3/kv/compaction', { revision, physical: true })
  await disarm()
}

async function disarm(): Promise<void> {
  const { alarms = [] } = await call('/v3/maintenance/alarm', { action: 'GET' })
  for (const alarm of alarms as object[])
    await call('/v3/maintenance/alarm', { action: 'DEACTIVATE', ...alarm })
}

interface Scenario {
  readonly description: string
  readonly alerts: readonly string[]
  /** Injects the fault, and returns a function that repairs it. */
  readonly inject: () => Promise<() => unknown>
}

const SCENARIOS: readonly Scenario[] = [
  {
    description: 'a request every three seconds wakes the cluster each time',
    alerts: ['QuorateWakeStorm'],
    inject: async () => repeat(() => put('a'), 3000),
  },
  {
    description: 'occasional requests keep the cluster from sleeping',
    alerts: ['QuorateNeverAsleep'],
    inject: async () => repeat(() => put('a'), 1250),
  },
  {
    description: 'a member crashes',
    alerts: ['QuorateMemberDown'],
    inject: async () => {
      terminal('k m3')
      return heal
    },
  },
  {
    description: 'a member is partitioned',
    alerts: ['QuoratePeerUnreachable'],
    inject: async () => {
      const stop = repeat(() => put('a'), 500)
      terminal('c m3')
      return () => {
        stop()
        heal()
      }
    },
  },
  {
    description: 'two members crash while clients keep sending requests',
    alerts: [
      'QuorateNoLeader',
      'QuorateProposalsFailing',
      'QuorateReadsFailing',
      'QuorateServerErrors',
    ],
    inject: async () => {
      terminal('k m2 m3')
      const stops = [
        repeat(() => put('a'), 300),
        repeat(() => call('/v3/kv/range', { key: 'YQ==' }), 300),
      ]
      return () => {
        for (const stop of stops) stop()
        heal()
      }
    },
  },
  {
    description: 'the leader changes frequently',
    alerts: ['QuorateLeaderChanges'],
    inject: async () => {
      let next = 0
      return repeat(async () => {
        const path = `${url}/members/${await leader()}`
        const { members } = await call('/v3/cluster/member/list', {})
        const { ID: targetID } = (members as { ID: string }[])[next++ % 3] ?? {}
        await call('/v3/maintenance/transfer-leadership', { targetID }, path)
      }, 700)
    },
  },
  {
    description: 'the leader stalls',
    alerts: ['QuorateHeartbeatsLate'],
    inject: async () => {
      const writes = repeat(() => put('a'), 200)
      const name = await leader()
      const stalls = repeat(() => stall(name, 350), 600)
      return () => {
        writes()
        stalls()
      }
    },
  },
  {
    description: 'the followers respond slowly',
    alerts: ['QuorateSlowCommit'],
    inject: async () => {
      const name = await leader()
      // Address the leader directly, so that the writes do not fail over to another member.
      const leaderUrl = `${url}/members/${name}`
      const writes = repeat(() => call('/v3/kv/put', { key: 'YQ==' }, leaderUrl), 50)
      const followers = MEMBERS.filter((member) => member !== name)
      const stalls = repeat(() => followers.map((member) => stall(member, 3500)), 6000)
      return () => {
        writes()
        stalls()
      }
    },
  },
  {
    description: 'a large delete runs while other clients write',
    alerts: ['QuorateSlowApply'],
    inject: async () => {
      for (let i = 0; i < 400; i++) {
        const success = Array.from({ length: 128 }, (_, j) => ({
          request_put: { key: btoa(`fill/${i}/${j}`), value: 'YQ==' },
        }))
        await call('/v3/kv/txn', { success })
      }
      const writes = repeat(() => put('a'), 5)
      await freeSpace()
      return writes
    },
  },
  {
    description: 'a watch client stops reading',
    alerts: ['QuorateWatchersSlow'],
    inject: async () => {
      const { hostname, port } = new URL(url)
      const body = JSON.stringify({
        create_request: { key: btoa('fill/'), range_end: btoa('fill0') },
      })
      const socket = openSocket(Number(port), hostname)
      socket.pause()
      socket.write(
        `POST /v3/watch HTTP/1.1\r\nhost: ${hostname}\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
      )
      await sleep(1000)
      await fill(40)
      return () => {
        socket.destroy()
        return freeSpace()
      }
    },
  },
  {
    description: 'the database fills up',
    alerts: ['QuorateDatabaseNearQuota', 'QuorateNoSpace', 'QuorateLimited'],
    inject: async () => {
      await fill(QUOTA_MIB - 8)
      await sleep(12_000)
      await fill(16)
      const writes = repeat(() => put('a'), 500)
      return () => {
        writes()
        return freeSpace()
      }
    },
  },
  {
    description: 'a log entry cannot be applied',
    alerts: ['QuorateSafeMode'],
    inject: async () => {
      const fixedAt = Date.now() + 30_000
      await call('/v3/kv/put', { key: btoa('poison'), value: btoa(String(fixedAt)) })
      const reads = repeat(() => call('/v3/kv/range', { key: btoa('a') }), 500)
      return async () => {
        reads()
        await sleep(Math.max(0, fixedAt - Date.now()))
        terminal('k m1 m2 m3')
        await sleep(1000)
        heal()
      }
    },
  },
  {
    description: 'a corruption alarm is raised',
    alerts: ['QuorateCorrupt'],
    inject: async () => {
      await call('/v3/maintenance/alarm', { action: 'ACTIVATE', memberID: '1', alarm: 'CORRUPT' })
      return disarm
    },
  },
  {
    description: 'a member loses its data',
    alerts: ['QuorateMemberLostData'],
    inject: async () => {
      const { members } = await call('/v3/cluster/member/list', {})
      const lost = (members as { ID: string; name: string }[]).find(({ name }) => name === 'm3')
      terminal('k m3')
      await sleep(1000)
      rmSync(join(data, 'members/m3'), { recursive: true })
      mkdirSync(join(data, 'members/m3'))
      heal()
      const writes = repeat(() => put('a'), 500)
      return () => {
        writes()
        return call('/v3/cluster/member/remove', { ID: lost?.ID })
      }
    },
  },
]

/** Starts Prometheus. Returns a function that lists the alerts that are firing. */
async function startPrometheus(): Promise<() => Promise<ReadonlySet<string>>> {
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['alerts.yml'],
    scrape_configs: MEMBERS.map((name) => ({
      job_name: name,
      metrics_path: `/members/${name}/metrics`,
      static_configs: [{ targets: [new URL(url).host] }],
      relabel_configs: [
        { target_label: 'instance', replacement: name },
        { target_label: 'job', replacement: 'quorate' },
      ],
    })),
  }
  writeFileSync(join(dir, 'alerts.yml'), fastRules())
  writeFileSync(join(dir, 'prometheus.yml'), JSON.stringify(config))
  const listen = `127.0.0.1:${(await freePorts(1))[0]}`
  const prometheus = run(
    process.env.PROMETHEUS ?? 'prometheus',
    `--config.file=${dir}/prometheus.yml`,
    `--storage.tsdb.path=${dir}/tsdb`,
    `--web.listen-address=${listen}`,
  )
  const firing = async () => {
    const response = await fetch(`http://${listen}/api/v1/alerts`)
    const { data } = (await response.json()) as {
      data: { alerts: { state: string; labels: { alertname: string } }[] }
    }
    const alerts = data.alerts.filter(({ state }) => state === 'firing')
    return new Set(alerts.map(({ labels }) => labels.alertname))
  }
  if (!(await until(() => firing().catch(() => false))))
    throw new Error(`Prometheus did not start:\n${prometheus.output()}`)
  return firing
}

async function main(): Promise<void> {
  await until(() => {
    url = /serves etcd's v3 API on (\S+)/.exec(server.output())?.[1] ?? ''
    return url !== ''
  })
  if (url === '') throw new Error(`the cluster did not start:\n${server.output()}`)
  const firing = await startPrometheus()
  const only = process.argv.slice(2)
  const count = { passed: 0, failed: 0 }
  const expectAlert = async (alert: string, fires: boolean) => {
    const start = performance.now()
    const succeeded = await until(async () => (await firing()).has(alert) === fires)
    const seconds = ((performance.now() - start) / 1000).toFixed(0)
    console.log(
      `  ${alert} ${succeeded ? '' : 'NEVER '}${fires ? 'fires' : 'resolves'} (${seconds} s)`,
    )
    count[succeeded ? 'passed' : 'failed']++
  }
  for (const { description, alerts, inject } of SCENARIOS) {
    if (only.length > 0 && !alerts.some((alert) => only.includes(alert))) continue
    console.log(description)
    await put('a')
    const heal = await inject()
    await Promise.all(alerts.map((alert) => expectAlert(alert, true)))
    await heal()
    await Promise.all(alerts.map((alert) => expectAlert(alert, false)))
  }
  const covered = SCENARIOS.flatMap(({ alerts }) => alerts)
  for (const [, name = ''] of fastRules().matchAll(/- alert: (\w+)/g))
    if (!covered.includes(name)) {
      console.log(`no scenario covers the alert ${name}`)
      count.failed++
    }
  console.log(`${count.passed} passed, ${count.failed} failed`)
  process.exitCode = count.failed === 0 ? 0 : 1
}

try {
  await main()
} catch (error) {
  console.error(error instanceof Error ? error.message : error)
  process.exitCode = 1
}
for (const child of children) {
  if (child.pid === undefined || child.exitCode !== null) continue
  const ended = once(child, 'exit')
  child.kill('SIGINT')
  await ended
}
rmSync(dir, { recursive: true, force: true })
// Exit explicitly, because abandoned requests may still be in flight.
process.exit()
