import { QuorateError } from '@quorate/client'
import { lastFailure } from './fetch.ts'
import { warn } from './output/terminal.ts'
import { hasReason } from './reason.ts'

/** As etcdctl's. */
export const EXIT = {
  success: 0,
  error: 1,
  badConnection: 2,
  /** In what was read from stdin. */
  badInput: 3,
  /** A flag has a value that it can't have. */
  badFeature: 4,
  unhealthy: 5,
  badArguments: 128,
} as const

/** What a person has to know, as it is to be read. */
export class CommandError extends Error {
  readonly exitCode: number
  /** What to do about it. */
  readonly advice: string | undefined

  constructor(message: string, exitCode: number = EXIT.error, advice?: string) {
    super(message)
    this.exitCode = exitCode
    this.advice = advice
  }
}

/**
 * Throws where there were bytes that are no text: Node has put a sign in their place, with which it
 * would be another key. What it was is not said, since it may be a password.
 */
export function checkText(text: string, what: string, exitCode: number): void {
  if (!text.includes('\ufffd')) return
  const advice = 'Values of any bytes come from stdin, and keys by quorate import.'
  throw new CommandError(`${what} is not all text in UTF-8`, exitCode, advice)
}

/** What Node says of a file, without its own names for it. */
export function fileError(path: string, error: unknown, exitCode: number = EXIT.error) {
  const { message } = error as Error
  const why = message.replace(/^E[A-Z]+: /, '').replace(/, \w+( '.*')?$/s, '')
  return new CommandError(`${path}: ${why}`, exitCode)
}

/** What comes of a call. If it fails, the command ends with this code, and says this before why. */
export async function orExit<T>(exitCode: number, call: Promise<T>, before = ''): Promise<T> {
  try {
    return await call
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error
    throw new CommandError(
      `${before}${messageOf(error)}`,
      codeFor(error, exitCode),
      adviceOn(error),
    )
  }
}

/** Says why a command has failed, and has the process end with its exit code. */
export function failed(thrown: unknown): void {
  // The client has rejected a value that came from the command line.
  const isInvalid = thrown instanceof TypeError && Object(thrown).code === 'INVALID_ARGUMENT'
  const error = isInvalid ? new CommandError(thrown.message, EXIT.badArguments) : thrown
  if (!(error instanceof CommandError || error instanceof QuorateError)) throw error
  const advice = error instanceof CommandError ? error.advice : adviceOn(error)
  warn(`Error: ${messageOf(error)}\n${advice === undefined ? '' : `${advice}\n`}`)
  process.exitCode = error instanceof CommandError ? error.exitCode : codeFor(error, EXIT.error)
}

function messageOf(error: Error): string {
  const isLate = error instanceof QuorateError && error.code === 'DEADLINE_EXCEEDED'
  return isLate && lastFailure !== undefined ? `${error.message}: ${lastFailure}` : error.message
}

/** Who can't log in has no connection. */
function codeFor(error: QuorateError, otherwise: number): number {
  return hasReason(error, 'authFailed') ? EXIT.badConnection : otherwise
}

function adviceOn(error: QuorateError): string | undefined {
  if (hasReason(error, 'userEmpty'))
    return 'The cluster wants to know who asks: say --user NAME:PASSWORD, or set QUORATE_USER.'
  if (error.code === 'PERMISSION_DENIED')
    return 'quorate user get NAME has the roles of a user, quorate role get ROLE its keys.'
  if (hasReason(error, 'noSpace')) return 'Compact, defrag, then: quorate alarm disarm'
  if (hasReason(error, 'responseTooLarge')) return 'quorate get --stream reads page by page.'
  if (hasReason(error, 'compacted'))
    return 'History begins at the last compaction: quorate history KEY shows what is left of it.'
  return error.reason === undefined ? adviceOnConnection(messageOf(error)) : undefined
}

/** Returns advice for an error of Node or OpenSSL, by its text. */
function adviceOnConnection(message: string): string | undefined {
  if (/key values mismatch|no start line|DECODER/.test(message))
    return 'Are the files of --cert and --key a certificate and its key?'
  if (/certificate required/.test(message))
    return 'The server wants to see a certificate: say --cert FILE --key FILE.'
  if (/certificate/.test(message))
    return 'Say --cacert FILE, with the authority that has signed the certificate of the server.'
  if (/socket hang up|before secure TLS/.test(message))
    return 'Is it http where --endpoints say https, or the other way round?'
  if (/ECONNREFUSED|ENOTFOUND/.test(message))
    return 'Nothing answers there: is the cluster running, and are --endpoints right?'
  return undefined
}
