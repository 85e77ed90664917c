/**
 * The Durable Objects of a deployment. Each object is created on first use, in the region given by
 * the caller's location hint.
 */
import { type FaultCounts, violated } from '../../harness/faults.ts'
import type { Loop } from '../../harness/loop.ts'
import type { Network } from '../../harness/network.ts'
import { SimNode } from '../../harness/node.ts'
import { Prng } from '../../harness/prng.ts'
import type { Trace } from '../../harness/trace.ts'
import { StepChecker } from '../check/steps.ts'
import type { Limits } from '../limits.ts'
import type { CreateMember } from '../real.ts'

export interface ObjectsWorld {
  readonly seed: bigint
  readonly loop: Loop
  readonly net: Network
  readonly faults: FaultCounts
  readonly trace: Trace
  readonly limits: Limits
  readonly createMember: CreateMember
  /** Called once for each new object. */
  readonly onCreated?: (node: SimNode) => void
  readonly afterEvent?: (node: SimNode) => void
}

/** One cluster and its members. */
export interface SimCluster {
  /** The prefix of its object names, such as `a.3`. */
  readonly key: string
  /** The name without the generation, such as `a`. */
  readonly name: string
  readonly generation: number
  readonly checker: StepChecker
  readonly nodes: SimNode[]
  /** The hex SHA-256 of the file that it was restored from, or empty. */
  restoredFrom: string
}

/** Tracks each object's region and cluster. */
export class Objects {
  readonly nodes: SimNode[] = []
  readonly clusters = new Map<string, SimCluster>()
  /** The region of each object. */
  readonly regions = new Map<string, string>()
  private readonly byId = new Map<bigint, SimCluster>()
  private readonly world: ObjectsWorld

  constructor(world: ObjectsWorld) {
    this.world = world
    const { net } = world
    net.spawn = (object, region) => this.object(object, region)
    net.tap = {
      onSend: (from, to, body, kind) =>
        this.clusterOf(from.object).checker.onSend(from, to, body, kind),
    }
  }

  /** Returns the cluster whose members report this ID. */
  clusterWithId(id: bigint): SimCluster {
    return this.byId.get(id) ?? violated(`no member is in cluster ${id.toString(16)}`)
  }

  /** Returns all generations of a cluster name, oldest first. */
  generations(name: string): SimCluster[] {
    return [...this.clusters.values()]
      .filter((cluster) => cluster.name === name)
      .sort((a, b) => a.generation - b.generation)
  }

  private clusterOf(object: string): SimCluster {
    return this.cluster(object.slice(0, object.indexOf('/')))
  }

  cluster(key: string): SimCluster {
    let cluster = this.clusters.get(key)
    if (cluster === undefined) {
      const [name = '', generation = '0'] = key.split('.')
      const checker = new StepChecker()
      checker.keepsStateDuringSnapshot = this.world.limits.twoStatesBytes > 0
      const about = { key, name, generation: Number(generation), restoredFrom: '' }
      cluster = { ...about, checker, nodes: [] }
      this.clusters.set(key, cluster)
    }
    return cluster
  }

  object(object: string, region: string): SimNode {
    const { net, loop, faults, trace, limits, createMember, seed } = this.world
    const known = net.nodes.get(object)
    if (known !== undefined) return known
    const cluster = this.clusterOf(object)
    const { checker } = cluster
    const node: SimNode = new SimNode(object, {
      loop,
      prng: new Prng(seed, `node ${object}`),
      faults,
      trace,
      createMember: (ports, name) => createMember(ports, name, limits, node.incarnationCount),
      afterEvent: (n) => {
        checker.afterEvent(n)
        this.recordClusterId(cluster, n)
        this.world.afterEvent?.(n)
      },
      afterBoot: (n) => checker.afterBoot(n),
      afterTermination: (n) => checker.afterDeath(n),
      afterDurable: (n) => checker.afterDurable(n),
      transportOf: (n) => net.transportOf(n),
      latency: () => net.latency() * 0.4,
    })
    this.world.onCreated?.(node)
    this.regions.set(object, region)
    this.nodes.push(node)
    cluster.nodes.push(node)
    net.nodes.set(object, node)
    return node
  }

  private recordClusterId(cluster: SimCluster, node: SimNode): void {
    const seen = node.incarnation?.member?.inspect()
    if (seen === undefined || seen.uninitialized || this.byId.get(seen.cluster) === cluster) return
    const other = this.byId.get(seen.cluster)
    if (other !== undefined)
      violated(`${node.object} has the cluster ID of ${other.key}: ${seen.cluster.toString(16)}`)
    this.byId.set(seen.cluster, cluster)
    cluster.restoredFrom = Buffer.from(seen.restoredFrom ?? []).toString('hex')
  }
}
