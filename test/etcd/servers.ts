/** Starts etcd and Quorate servers on free ports for the comparison tests. */
import { type ChildProcess, spawn } from 'node:child_process'
import { freePorts } from '../harness/ports.ts'
import { SERVER } from '../harness/processes.ts'

/** Tracks the server processes, so that they can be stopped together. */
export class Servers {
  readonly #binary: string
  readonly #children: ChildProcess[] = []

  /** `binary` is the path of etcd. */
  constructor(binary: string) {
    this.#binary = binary
  }

  /**
   * Starts etcd and returns its URL. Existing data in `dir` must belong to a member named `default`
   * with the peer URL `peer`. `tls` holds the flags that enable TLS.
   */
  async etcd(dir: string, peer?: string, tls: readonly string[] = []): Promise<string> {
    const [clientPort, metricsPort, peerPort] = await freePorts(3)
    const client = `${tls.length > 0 ? 'https' : 'http'}://127.0.0.1:${clientPort}`
    // The readiness check needs a plaintext listener.
    const metrics = tls.length > 0 ? `http://127.0.0.1:${metricsPort}` : client
    const peerURL = peer ?? `http://127.0.0.1:${peerPort}`
    const urls = [
      '--listen-client-urls',
      client,
      '--advertise-client-urls',
      client,
      '--listen-peer-urls',
      peerURL,
    ]
    const cluster = [
      '--initial-advertise-peer-urls',
      peerURL,
      '--initial-cluster',
      `default=${peerURL}`,
    ]
    const args = [
      '--data-dir',
      dir,
      '--log-level',
      'error',
      '--bcrypt-cost',
      '4',
      ...urls,
      ...cluster,
      ...(tls.length > 0 ? ['--listen-metrics-urls', metrics, ...tls] : []),
    ]
    const child = spawn(this.#binary, args, { stdio: 'ignore' })
    this.#children.push(child)
    for (let i = 0; i < 1200; i++) {
      const health = await fetch(`${metrics}/readyz`).then(
        (response) => response.ok,
        () => false,
      )
      if (health) return client
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
    throw new Error('etcd failed to start')
  }

  /** Starts a Quorate cluster and returns its URL. */
  quorate(
    dir: string,
    members: number,
    env: Readonly<Record<string, string>> = {},
    flags: readonly string[] = [],
  ): Promise<string> {
    const args = [
      ...SERVER,
      'cluster',
      '--port',
      '0',
      '--members',
      String(members),
      '--data-dir',
      dir,
      ...flags,
    ]
    const child = spawn('node', args, {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, ...env },
    })
    this.#children.push(child)
    return new Promise((resolve, reject) => {
      let output = ''
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        output += text
        const url = /serves etcd's v3 API on (https?:\S+)/.exec(output)?.[1]
        if (url !== undefined) resolve(url)
      })
      child.once('close', () => reject(new Error('Quorate failed to start')))
    })
  }

  end(): void {
    for (const child of this.#children.splice(0)) child.kill('SIGTERM')
  }
}
