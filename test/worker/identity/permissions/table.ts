/** Makes each call as every caller and summarizes the outcomes. */
import type { Api } from '../../../harness/api.ts'
import { type Call, ready, WHO, type Who } from './calls.ts'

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
export async function* table(
  api: Api,
  calls: readonly Call[],
  transport: Transport = byHTTP(api),
): AsyncGenerator<Row> {
  const tokens = await ready(api)
  for (const [name, path, body] of calls) {
    const told: string[] = []
    for (const who of WHO) {
      const { status, text } = await transport(path, filled(body, who), tokens[who])
      told.push(said(status, text))
    }
    yield [name, ...told]
  }
}

/**
 * Serializes `body` and substitutes the placeholders, decoding base64 fields that contain `$who`.
 */
function filled(body: object, who: Who): string {
  const fill = (text: string) =>
    text.replaceAll('$who', who).replaceAll('$n', String(WHO.indexOf(who)))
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
export function byHTTP(api: Api): Transport {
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

interface Said {
  readonly code?: number
  readonly message?: string
  readonly error?: { readonly code?: number; readonly message?: string } | string
  readonly result?: Said
  readonly cancel_reason?: string
  readonly kvs?: readonly object[]
  readonly keys?: readonly string[]
  readonly count?: string
  readonly deleted?: string
  readonly succeeded?: boolean
  readonly responses?: readonly object[]
}

function said(status: number, text: string): string {
  const whole = (text === '' ? {} : JSON.parse(text)) as Said
  const body = whole.result ?? whole
  const error = typeof body.error === 'object' ? body.error : body
  if (error.message !== undefined) return shown(`${status} ${error.code ?? 0} ${error.message}`)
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
  return shown(
    [
      status,
      ...Object.entries(parts).flatMap(([name, value]) =>
        value === undefined ? [] : [`${name} ${value}`],
      ),
    ].join(' '),
  )
}

/** Masks member and cluster IDs, which differ between servers. */
const shown = (text: string): string => text.replace(/\b[0-9a-f]{12,20}\b/g, 'ID')
