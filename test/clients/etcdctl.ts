/**
 * Usage: node test/clients/etcdctl.ts ETCDCTL ETCD_URL QUORATE_URL [CERTIFICATES]
 *
 * Runs every group of etcdctl commands against etcd and Quorate. Both must be new single-member
 * clusters. Output, errors and exit codes must match. If a certificate directory is given, the
 * steps in certificate-steps.ts run instead. The last line of output is "N passed, N failed".
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { withCertificates } from './certificate-steps.ts'
import { errorLines, normalizeOutput, run, type Side, STEPS } from './steps.ts'

const [etcdctl = '', etcd = '', quorate = '', certificates] = process.argv.slice(2)
const tempDir = mkdtempSync(join(tmpdir(), 'quorate-etcdctl-'))

let passed = 0
let failed = 0
const sides = [etcd, quorate].map((url): Side => {
  return { program: [etcdctl], url, saved: new Map([['dir', mkdtempSync(join(tempDir, 'side-'))]]) }
})
for (const entry of certificates === undefined ? STEPS : withCertificates(certificates)) {
  const step = typeof entry === 'string' ? { run: entry } : entry
  const outputs = await Promise.all(
    sides.map(async (side) => {
      const outcome = await run(step, side)
      const lines = [normalizeOutput(outcome, step, side), ...errorLines(outcome, side)]
      return [...lines, `exit ${outcome.code}`].join('\n')
    }),
  )
  if (outputs[0] === outputs[1]) passed++
  else {
    failed++
    console.log(
      `-- ${[step.run].flat().join(' ')}\n   etcd:\n${outputs[0]}\n   Quorate:\n${outputs[1]}`,
    )
  }
}
rmSync(tempDir, { recursive: true, force: true })
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1
