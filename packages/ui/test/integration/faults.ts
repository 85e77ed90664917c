import { once } from 'node:events'
import { request } from 'node:http'
import { join } from 'node:path'

/** Kills a member of a cluster that was started with `--separate`. */
export async function killMember(runDir: string, name: string): Promise<void> {
  const call = request({ socketPath: join(runDir, 'faults.sock'), method: 'POST' })
  const [response] = await once(call.end(`k ${name}`), 'response')
  if (response.resume().statusCode !== 200) throw new Error(`cannot kill ${name}`)
}
