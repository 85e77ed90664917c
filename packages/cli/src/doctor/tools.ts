import { checkTestRunner, checkWrangler, ToolchainError } from '@quorate/server/toolchain'
import { type Finding, failure } from './finding.ts'

/** Reports the tools of the project in `dir` that are too old for Quorate. */
export function toolFindings(dir: string): Finding[] {
  const checks = [() => checkWrangler(dir), () => checkTestRunner(dir)]
  return checks.flatMap((check) => {
    try {
      check()
      return []
    } catch (error) {
      if (!(error instanceof ToolchainError)) throw error
      return [failure(error.problem, error.advice)]
    }
  })
}
