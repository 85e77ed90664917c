/** Makes each call as every caller and summarizes the outcomes. */
import type { Api } from '../../../harness/api.ts'
import { CALLERS, type CallerName, type PermissionCall, setUpPermissions } from './calls.ts'

/**
 * A call's name and its outcome for each caller. An outcome is `200` followed by result counts, or
 * `status code message` for an error.
 */
export type Row = readonly [call: string, ...outcomes: string[]]

/** Makes a call and returns the status and first line of the response. */
export type Transport = (
  path: string,
  body: string,
  token: string | undefined,
) => Promise<{ readonly status: number; readonly text: string }>

/** Yields one row per call, in order. */
export async function* permissionTable(
  api: Api,
  calls: readonly PermissionCall[],
  transport: Transport = httpTransport(api),
): AsyncGenerator<Row> {
  const tokens = await setUpPermissions(api)
  for (const [name, path, body] of calls) {
    const outcomes: string[] = []
    for (const caller of CALLERS) {
      const { status, text } = await transport(path, fillPlaceholders(body, caller), tokens[caller])
      outcomes.push(summarize(status, text))
    }
    yield [name, ...outcomes]
  }
}

/**
 * Serializes `body` and substitutes the placeholders, decoding base64 fields that contain `$who`.
 */
function fillPlaceholders(body: object, caller: CallerName): string {
  const fill = (text: string) =>
    text.replaceAll('$who', caller).replaceAll('$n', String(CALLERS.indexOf(caller)))
  return JSON.stringify(body, (name, value) => {
    if (typeof value !== 'string') return value
    const bytes =
      /^(key|range_end|name)$/.test(name) &&
      /^[A-Za-z0-9+/]+=*$/.test(value) &&
      value.length % 4 === 0
    const text = bytes ? Buffer.from(value, 'base64').toString('latin1') : ''
    return text.includes('$who')
      ? Buffer.from(fill(text), 'latin1').toString('base64')
      : fill(value)
  })
}

/** Reads only the first message of a stream, then cancels it. */
export function httpTransport(api: Api): Transport {
  return async (path, body, token) => {
    const headers = token === undefined ? {} : { authorization: token }
    const response = await api.fetch(path, { method: 'POST', body, headers })
    let text = ''
    for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text += chunk
      if (text.includes('\n')) break
    }
    return { status: response.status, text: text.split('\n')[0] ?? '' }
  }
}

interface ResponseFields {
  readonly code?: number
  readonly message?: string
  readonly error?: { readonly code?: number; readonly message?: string } | string
  readonly result?: ResponseFields
  readonly cancel_reason?: string
  readonly kvs?: readonly object[]
  readonly keys?: readonly string[]
  readonly count?: string
  readonly deleted?: string
  readonly succeeded?: boolean
  readonly responses?: readonly object[]
}

function summarize(status: number, text: string): string {
  const json = (text === '' ? {} : JSON.parse(text)) as ResponseFields
  const body = json.result ?? json
  const error = typeof body.error === 'object' ? body.error : body
  if (error.message !== undefined) return maskIds(`${status} ${error.code ?? 0} ${error.message}`)
  const { cancel_reason, kvs, keys, count, deleted, succeeded, responses } = body
  const parts = {
    cancel_reason,
    kvs: kvs?.length,
    keys: keys?.length,
    count,
    deleted,
    succeeded,
    responses: responses?.length,
  }
  return maskIds(
    [
      status,
      ...Object.entries(parts).flatMap(([name, value]) =>
        value === undefined ? [] : [`${name} ${value}`],
      ),
    ].join(' '),
  )
}

/** Masks member and cluster IDs, which differ between servers. */
const maskIds = (text: string): string => text.replace(/\b[0-9a-f]{12,20}\b/g, 'ID')
