/** `quorate`, from its arguments to its exit code. */
import { inspect } from 'node:util'
import { EXIT, fileError, reportError } from './errors.ts'
import { warn } from './output/terminal.ts'
import { run } from './program.ts'

function unwritten(error: NodeJS.ErrnoException): never {
  // Whoever read this has seen enough: `quorate get --prefix '' | head`.
  if (error.code !== 'EPIPE') reportError(fileError('stdout', error))
  process.exit()
}
process.stdout.on('error', unwritten)

await run(process.argv.slice(2))
  .catch(reportError)
  .catch((error: unknown) => {
    // An unexpected error, such as one from JSON.parse, may quote the server's response.
    warn(`${inspect(error)}\n`)
    process.exitCode = EXIT.error
  })
// A watch or a lease that is still open is of no interest any more.
process.stdout.write('', () => {
  const { errored } = process.stdout
  if (errored) unwritten(errored)
  process.exit()
})
