import { QuorateError } from '@quorate/client'
import { ImportError } from '@quorate/client/internal'
import { ToolchainError } from '@quorate/server/toolchain'
import { lastFailure } from './fetch.ts'
import { warn } from './output/terminal.ts'
import { hasReason } from './reason.ts'
import { CORRUPT, NO_SPACE } from './runbooks.ts'

/** The same exit codes as etcdctl's. */
export const EXIT = {
  success: 0,
  error: 1,
  badConnection: 2,
  /** Invalid input on stdin. */
  badInput: 3,
  /** An unsupported value for a flag. */
  badFeature: 4,
  unhealthy: 5,
  badArguments: 128,
} as const

/** An expected error. It is shown to the user without a stack trace. */
export class CommandError extends Error {
  readonly exitCode: number
  /** The suggested next step. */
  readonly advice: string | undefined

  constructor(message: string, exitCode: number = EXIT.error, advice?: string) {
    super(message)
    this.exitCode = exitCode
    this.advice = advice
  }
}

/** The error for a confirmation that was declined, or that needs a terminal. */
export function notConfirmed(verb: 'changed' | 'deleted' | 'replaced'): CommandError {
  const advice = 'Use --yes to skip the confirmation prompt.'
  return new CommandError(`Canceled. Nothing was ${verb}.`, EXIT.error, advice)
}

/**
 * Throws if the input was not valid UTF-8. Node replaces invalid bytes with U+FFFD, which would
 * silently change a key. The error omits the input, because it may be a password.
 */
export function checkText(text: string, what: string, exitCode: number): void {
  if (!text.includes('\ufffd')) return
  const advice = 'Pass binary values on stdin, and use "quorate import" for binary keys.'
  throw new CommandError(`${what} is not valid UTF-8`, exitCode, advice)
}

/** Converts a file system error to a CommandError, without Node's error code and syscall name. */
export function fileError(path: string, error: unknown, exitCode: number = EXIT.error) {
  const { message } = error as Error
  const reason = message.replace(/^E[A-Z]+: /, '').replace(/, \w+( '.*')?$/s, '')
  return new CommandError(`${path}: ${reason}`, exitCode)
}

/** Awaits a call. If it fails, throws a CommandError with this exit code and message prefix. */
export async function orExit<T>(exitCode: number, call: Promise<T>, prefix = ''): Promise<T> {
  try {
    return await call
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error
    throw new CommandError(
      `${prefix}${messageOf(error)}`,
      codeFor(error, exitCode),
      adviceFor(error),
    )
  }
}

/** Prints the error of a failed command and sets the exit code. Rethrows unexpected errors. */
export function reportError(thrown: unknown): void {
  // The client has rejected a value that came from the command line.
  const isInvalid = thrown instanceof TypeError && Object(thrown).code === 'INVALID_ARGUMENT'
  let error = isInvalid ? new CommandError(thrown.message, EXIT.badArguments) : thrown
  if (error instanceof ImportError) error = new CommandError(error.message, EXIT.badInput)
  if (error instanceof ToolchainError)
    error = new CommandError(error.problem, EXIT.error, error.advice)
  if (!(error instanceof CommandError || error instanceof QuorateError)) throw error
  const advice = error instanceof CommandError ? error.advice : adviceFor(error)
  warn(`Error: ${messageOf(error)}\n${advice === undefined ? '' : `${advice}\n`}`)
  process.exitCode = error instanceof CommandError ? error.exitCode : codeFor(error, EXIT.error)
}

function messageOf(error: Error): string {
  const isTimeout = error instanceof QuorateError && error.code === 'DEADLINE_EXCEEDED'
  return isTimeout && lastFailure !== undefined ? `${error.message}: ${lastFailure}` : error.message
}

/** A failed login counts as a connection error. */
function codeFor(error: QuorateError, fallback: number): number {
  return hasReason(error, 'authFailed') ? EXIT.badConnection : fallback
}

function adviceFor(error: QuorateError): string | undefined {
  if (hasReason(error, 'userEmpty'))
    return 'The cluster requires authentication. Use --user NAME:PASSWORD, set QUORATE_API_KEY, or run "quorate login" and use --env.'
  if (hasReason(error, 'invalidAuthToken'))
    return 'An API key works only in its own cluster, and until it is revoked. Check --cluster-name, and "quorate api-key list".'
  if (hasReason(error, 'invalidApiKeyName', 'apiKeyNotFound'))
    return 'A name is a label, not the key itself. "quorate api-key list" shows the names in use.'
  if (hasReason(error, 'apiKeyForbidden')) return 'Use --user or a saved login for this command.'
  if (error.code === 'PERMISSION_DENIED')
    return 'Check the permissions with "quorate user get NAME" and "quorate role get ROLE".'
  if (hasReason(error, 'invalidValue'))
    return 'The prefix has a schema. See its fields with "quorate config get PREFIX", and change them with "quorate config set PREFIX FIELD=VALUE".'
  if (hasReason(error, 'noSpace')) return NO_SPACE
  if (hasReason(error, 'corrupt')) return CORRUPT
  if (hasReason(error, 'responseTooLarge'))
    return 'Use "quorate get --stream" to read the range in pages.'
  if (hasReason(error, 'compacted'))
    return 'Run "quorate history KEY" to see which revisions are still available.'
  return error.reason === undefined ? connectionAdvice(messageOf(error)) : undefined
}

/** Returns advice for a Node or OpenSSL error, based on its message. */
function connectionAdvice(message: string): string | undefined {
  if (/key values mismatch|no start line|DECODER/.test(message))
    return 'Check that --cert and --key are a certificate and its matching private key.'
  if (/certificate required/.test(message))
    return 'The server requires a client certificate. Use --cert FILE --key FILE.'
  if (/certificate/.test(message))
    return "Use --cacert FILE with the CA that signed the server's certificate."
  if (/socket hang up|before secure TLS/.test(message))
    return 'Check that the scheme in --endpoints (http or https) matches the server.'
  if (/ECONNREFUSED|ENOTFOUND/.test(message))
    return 'Check that the cluster is running and that --endpoints is correct.'
  return undefined
}
