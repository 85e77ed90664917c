/**
 * Usage: node test/clients/programs.ts ETCD_URL QUORATE_URL PROGRAM ARGUMENTS...
 *
 * Runs a program that uses an etcd client library (Go, Node or Python) against both servers. Each
 * section of its output must match. The last line of output is "N passed, N failed".
 */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

const [etcdURL = '', quorateURL = '', program = '', ...args] = process.argv.slice(2)

/**
 * Runs the program and returns its output by section. If the program fails, its stderr is appended
 * to the last section.
 */
async function runSections(url: string): Promise<Map<string, string>> {
  const run = promisify(execFile)(program, [...args, url], { timeout: 60_000 })
  const output = await run.then(
    ({ stdout }) => stdout,
    ({ stdout, stderr }: { stdout: string; stderr: string }) => `${stdout}\n${stderr}`,
  )
  const sections = output.split(/^== /m).slice(1)
  return new Map(sections.map((section) => [section.split('\n')[0] ?? '', section]))
}

// Run sequentially, because some of the output depends on a responsive server.
const [etcd = new Map<string, string>(), quorate = new Map<string, string>()] = [
  await runSections(etcdURL),
  await runSections(quorateURL),
]
let passed = 0
for (const [name, expected] of etcd) {
  if (quorate.get(name) === expected) passed++
  else console.log(`-- ${name}\n   etcd:\n${expected}\n   Quorate:\n${quorate.get(name)}`)
}
console.log(`${passed} passed, ${etcd.size - passed} failed`)
process.exitCode = passed === etcd.size && passed > 0 ? 0 : 1
