/** Creates clusters in a single workerd deployment that is shared by all test files in a run. */
import { randomUUID } from 'node:crypto'
import { inject } from 'vitest'

export interface SharedCluster {
  /** The deployment, which other test files use at the same time. */
  readonly origin: string
  readonly name: string
  /** `${origin}/clusters/${name}`: the base URL of this cluster's API. */
  readonly url: string
}

/**
 * Creates an empty three-member cluster. If a test needs to kill or pause processes, set flags or
 * variables, measure memory, or reach a deployment-wide limit, it must start its own server instead
 * (processes.ts).
 */
export async function sharedCluster(): Promise<SharedCluster> {
  const origin = inject('deployment')
  const name = `test-${randomUUID().slice(0, 8)}`
  return { origin, name, url: await createCluster(origin, name) }
}

/** Creates a cluster of three members in the deployment at `origin`, and returns its base URL. */
export async function createCluster(origin: string, name: string): Promise<string> {
  const url = `${origin}/clusters/${name}`
  const body = JSON.stringify({ regions: ['weur', 'eeur', 'apac'] })
  const response = await fetch(url, { method: 'POST', body })
  const text = await response.text()
  if (!response.ok) throw new Error(`cannot create cluster ${name}: ${response.status} ${text}`)
  return url
}
