/** HTTP calls for the release tests, which run against old and new code alike. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Json, post } from '../chaos/api.ts'

export const RESPONSE_MS = 30_000
const RETRY_MS = 100
/** How long a condition may take to become true. Only a failing test waits this long. */
const EVENTUALLY_MS = 60_000

/** Retries `attempt` until it succeeds. After a timeout, throws its last error. */
export async function eventually<T>(attempt: () => T | Promise<T>): Promise<T> {
  const deadline = performance.now() + EVENTUALLY_MS
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (performance.now() > deadline) throw error
      await sleep(RETRY_MS)
    }
  }
}

export function idempotencyKey(): Record<string, string> {
  return { 'quorate-request-id': randomBytes(16).toString('hex') }
}

/** Posts a request, and retries it under one idempotency key until it succeeds. */
export function call<T = Json>(
  url: string,
  path: string,
  body: Json = {},
  headers: Readonly<Record<string, string>> = {},
): Promise<T> {
  const allHeaders = { ...idempotencyKey(), ...headers }
  return eventually(() => post<T>(url, path, body, RESPONSE_MS, allHeaders))
}

/** Adds a member, waits until it has caught up, and returns its ID. */
export async function addMember(url: string, name: string, isLearner: boolean): Promise<string> {
  const request = { peerURLs: [`http://${name}.weur:2380`], isLearner }
  const { member } = await call<{ member: { ID: string } }>(url, '/v3/cluster/member/add', request)
  await eventually(async () => {
    if (!(await memberNames(url)).includes(name)) throw new Error(`${name} has not caught up`)
  })
  return member.ID
}

/** Returns the sorted names of the members. A member that has not caught up has an empty name. */
export async function memberNames(url: string): Promise<string[]> {
  const { members } = await call<{ members: { name?: string }[] }>(url, '/v3/cluster/member/list')
  return members.map(({ name = '' }) => name).sort()
}
