/** The "Try it" form: sends a request to the cluster and shows the response. */
import { useEffect, useRef, useState } from 'preact/hooks'
import { Failure } from '../parts/dialog.tsx'
import { type Call, decodedFields, encodeBase64, type OpenAPI, type Schema } from './document.ts'

/** The cluster's base URL. This page is served at `<base>/docs`. */
const url = location.href.replace(/\/docs\/?(?:[?#].*)?$/, '')

/** Returns the login that this cluster's dashboard stored in this tab, if any. */
function login(): { user?: string; token?: string } {
  return JSON.parse(sessionStorage.getItem(`quorate ${url}`) ?? '{}')
}

/** The maximum number of characters shown. A longer response is aborted. */
const MAX_RESPONSE_CHARS = 300_000

interface RawResponse {
  readonly status: number
  /** The JSON lines received so far. */
  readonly text: string
}

export function TryIt({ call, document }: { call: Call; document: OpenAPI }) {
  const [body, setBody] = useState(() => JSON.stringify(call.example, null, 2))
  const [response, setResponse] = useState<RawResponse | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [isPending, setPending] = useState(false)
  const inFlight = useRef<AbortController | null>(null)
  useEffect(() => () => inFlight.current?.abort(), [])
  const { user, token } = login()

  async function send(event: Event): Promise<void> {
    event.preventDefault()
    inFlight.current = new AbortController()
    const { signal } = inFlight.current
    setResponse(null)
    setError(null)
    setPending(true)
    try {
      const headers = token === undefined ? {} : { authorization: token }
      const response = await fetch(url + call.path, { method: 'POST', headers, body, signal })
      const { status } = response
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
      // Show a streamed response as it arrives.
      let text = ''
      for (;;) {
        const { value, done } = (await reader?.read()) ?? { value: undefined, done: true }
        text += value ?? ''
        setResponse({ status, text })
        if (done) break
        if (text.length > MAX_RESPONSE_CHARS) {
          inFlight.current.abort()
          setError('The response is too large and has been truncated.')
          break
        }
      }
    } catch (thrown) {
      if (!signal.aborted) setError(`Request failed: ${String(thrown)}`)
    }
    // The user may have stopped this request and sent another.
    if (inFlight.current?.signal === signal) setPending(false)
  }
  function stop(): void {
    inFlight.current?.abort()
    setPending(false)
  }

  return (
    <form class="trial" onSubmit={send}>
      <h2>Try it</h2>
      <label>
        Request
        <textarea
          class="mono"
          rows={Math.min(body.split('\n').length, 20)}
          spellcheck={false}
          value={body}
          onInput={(event) => setBody(event.currentTarget.value)}
        />
      </label>
      <DecodedFields text={body} schema={call.request} document={document} />
      <Encoder />
      <div class="bar">
        {isPending ? (
          <button type="button" onClick={stop}>
            Stop
          </button>
        ) : (
          <button type="submit" class="primary">
            Send
          </button>
        )}
        <span class="hint">
          {user === undefined
            ? 'Not logged in. Log in on the dashboard to send authenticated requests.'
            : `Logged in as ${user}.`}{' '}
          Requests run against the live cluster.
        </span>
      </div>
      {error && <Failure>{error}</Failure>}
      {response && (
        <section aria-live="polite">
          <h3>Response {response.status}</h3>
          <pre class="mono">{prettyPrint(response.text)}</pre>
          {response.status === 200 && (
            <DecodedFields text={response.text} schema={call.response} document={document} />
          )}
        </section>
      )}
    </form>
  )
}

/** Shows the decoded text of base64 fields. */
function DecodedFields(props: { text: string; schema: Schema; document: OpenAPI }) {
  const found = props.text
    .split(/\n(?=\{)/)
    .flatMap((json) => decodedFields(tryParse(json), props.schema, props.document))
  if (found.length === 0) return null
  return (
    <ul class="texts mono">
      {found.slice(0, 50).map(([path, text], i) => (
        <li key={i}>
          <span class="hint">{path.slice(1)}</span> {text}
        </li>
      ))}
    </ul>
  )
}

function Encoder() {
  const [text, setText] = useState('')
  return (
    <label class="encoder">
      Text to base64
      <span class="bar">
        <input value={text} onInput={(event) => setText(event.currentTarget.value)} />
        <output class="mono">{encodeBase64(text)}</output>
      </span>
    </label>
  )
}

function tryParse(json: string): unknown {
  try {
    return JSON.parse(json)
  } catch {
    return null
  }
}

/** Pretty-prints each JSON line. An incomplete line is left as is. */
function prettyPrint(lines: string): string {
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => {
      const value = tryParse(line)
      return value === null ? line : JSON.stringify(value, null, 2)
    })
    .join('\n')
}
