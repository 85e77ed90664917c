/** The test runner never reports success for a part that failed or ran nothing. */
import { expect, test } from 'vitest'
import { formatSummary, type Part, runStages } from '../../scripts/test-runner.ts'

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

test('the summary shows each duration against its budget', () => {
  const results = ['fast', 'slow'].map((name) => ({ name, passed: 1, failed: 0, seconds: 10 }))
  const lines = formatSummary(results, 20, { fast: 11, slow: 9 })
  expect(lines.map((line) => line.trim().replace(/ +/g, ' '))).toEqual([
    'fast 1 passed 10.0 s of 11',
    'slow 1 passed 10.0 s of 9, OVER BUDGET',
    'total 20.0 s',
  ])
})
