/**
 * Preloaded into the server. Replaces `--port 0` with reserved ports, because two servers that
 * start at the same time could otherwise choose the same ones.
 */
import { MAX_MEMBERS } from '../../packages/server/src/cluster/options.ts'
import { freePorts } from './ports.ts'

const at = process.argv.indexOf('--port') + 1
if (at > 0 && process.argv[at] === '0') {
  const [port] = await freePorts(MAX_MEMBERS + 2, 'any')
  process.argv[at] = String(port)
}
