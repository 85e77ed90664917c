/** The test runner never reports success for a part that failed or ran nothing. */
import { expect, test } from 'vitest'
import {
  formatSlowestFiles,
  formatSummary,
  type Part,
  runStages,
} from '../../scripts/test-runner.ts'

const node = (code: string): Part['command'] => [process.execPath, '-e', code]

async function run(...parts: Part[]) {
  const printed: string[] = []
  const results = await runStages([[parts]], { env: {}, print: (line) => printed.push(line) })
  return { results, printed: printed.join('\n') }
}

test.each<[string, Omit<Part, 'name'>]>([
  ['exits with an error', { command: node('process.exit(3)') }],
  ['is killed', { command: node('process.kill(process.pid, "SIGKILL")') }],
  ['cannot be started', { command: ['quorate-no-such-program'] }],
  ['reports no count', { command: node(''), count: () => undefined }],
  ['runs no test', { command: node(''), count: () => ({ passed: 0, failed: 0, skipped: 4 }) }],
  ['counts a failure', { command: node(''), count: () => ({ passed: 2, failed: 1 }) }],
  [
    'counts no failure but exits with an error',
    { command: node('process.exit(1)'), count: () => ({ passed: 2, failed: 0 }) },
  ],
])('a part fails if it %s', async (_, part) => {
  const { results } = await run({ name: 'part', ...part })
  expect(results).toMatchObject([{ failed: 1 }])
})

test('shows the progress of a passing part and all output of a failing one, and continues', async () => {
  const { results, printed } = await run(
    { name: 'a', command: node('console.error("reason"); process.exitCode = 1') },
    { name: 'b', command: node('console.log("step 1\\ndetail")'), progress: /^step/ },
  )
  expect(results).toMatchObject([
    { name: 'a', passed: 0, failed: 1 },
    { name: 'b', passed: 1, failed: 0 },
  ])
  expect(printed).toContain('reason')
  expect(printed).toContain('[b] step 1')
  expect(printed).not.toContain('detail')
})

test('the summary shows the failures, and then the counts and times of each part', () => {
  const results = [
    { name: 'a', passed: 1, failed: 0, skipped: 3, seconds: 10, cpuSeconds: 12 },
    { name: 'b', passed: 2, failed: 1, failures: ['reason'], seconds: 5, cpuSeconds: 1 },
  ]
  expect(formatSummary(results, 20).map((line) => line.trim().replace(/ +/g, ' '))).toEqual([
    'FAILED b: reason',
    'a 1 passed, 3 skipped 10.0 s 12.0 s CPU',
    'b 2 passed, 1 FAILED 5.0 s 1.0 s CPU',
    'total 20.0 s 13.0 s CPU',
  ])
})

test('reports the CPU time of a part', async () => {
  const command = node('while (process.cpuUsage().user < 200_000);')
  const { results } = await run({ name: 'part', command })
  expect(results[0]?.cpuSeconds).toBeGreaterThan(0.18)
})

test('lists the twenty slowest files of all parts', () => {
  const results = Array.from({ length: 21 }, (_, seconds) => {
    const files = [{ name: `${seconds}.test.ts`, seconds }]
    return { name: 'part', passed: 1, failed: 0, seconds, cpuSeconds: 0, files }
  })
  const lines = formatSlowestFiles(results).map((line) => line.trim())
  expect([lines[1], lines.at(-2)]).toEqual(['20.0 s  20.test.ts', '1.0 s  1.test.ts'])
})
