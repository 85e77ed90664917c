/** Makes a call of the cluster, and shows what it answers. */
import { useEffect, useRef, useState } from 'preact/hooks'
import { Failure } from '../parts/dialog.tsx'
import { type Call, encoded, type OpenAPI, type Schema, textsIn } from './document.ts'

/** The page lies at `…/docs` of the cluster that it asks. */
const url = location.href.replace(/\/docs\/?(?:[?#].*)?$/, '')

/** As the dashboard of this cluster has kept it, if somebody has logged in there in this tab. */
function login(): { user?: string; token?: string } {
  return JSON.parse(sessionStorage.getItem(`quorate ${url}`) ?? '{}')
}

/** Characters of an answer that are shown; then it is broken off. */
const SHOWN = 300_000

interface CallResponse {
  readonly status: number
  /** Lines of JSON, as they have come so far. */
  readonly text: string
}

export function Trial({ call, document }: { call: Call; document: OpenAPI }) {
  const [body, setBody] = useState(() => JSON.stringify(call.example, null, 2))
  const [response, setResponse] = useState<CallResponse | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [isOut, setOut] = useState(false)
  const leaving = useRef<AbortController | null>(null)
  useEffect(() => () => leaving.current?.abort(), [])
  const { user, token } = login()

  async function send(event: Event): Promise<void> {
    event.preventDefault()
    leaving.current = new AbortController()
    const { signal } = leaving.current
    setResponse(null)
    setError(null)
    setOut(true)
    try {
      const headers = token === undefined ? {} : { authorization: token }
      const response = await fetch(url + call.path, { method: 'POST', headers, body, signal })
      const { status } = response
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
      // A stream is shown as it comes.
      let text = ''
      for (;;) {
        const { value, done } = (await reader?.read()) ?? { value: undefined, done: true }
        text += value ?? ''
        setResponse({ status, text })
        if (done) break
        if (text.length > SHOWN) {
          leaving.current.abort()
          setError('This answer is too long to be shown whole: it was broken off here.')
          break
        }
      }
    } catch (thrown) {
      if (!signal.aborted) setError(`No answer: ${String(thrown)}`)
    }
    // Who has stopped it may have sent the next one.
    if (leaving.current?.signal === signal) setOut(false)
  }
  function stop(): void {
    leaving.current?.abort()
    setOut(false)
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
      <Texts text={body} schema={call.request} document={document} />
      <Encoder />
      <div class="bar">
        {isOut ? (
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
            ? 'As nobody: log in on the dashboard to be somebody.'
            : `As ${user}.`}{' '}
          What you send is really done.
        </span>
      </div>
      {error && <Failure>{error}</Failure>}
      {response && (
        <section aria-live="polite">
          <h3>Answer {response.status}</h3>
          <pre class="mono">{indented(response.text)}</pre>
          {response.status === 200 && (
            <Texts text={response.text} schema={call.response} document={document} />
          )}
        </section>
      )}
    </form>
  )
}

/** What stands there in base64, for people. */
function Texts(props: { text: string; schema: Schema; document: OpenAPI }) {
  const found = props.text
    .split(/\n(?=\{)/)
    .flatMap((json) => textsIn(parsed(json), props.schema, props.document))
  if (found.length === 0) return null
  return (
    <ul class="texts mono">
      {found.slice(0, 50).map(([way, text], i) => (
        <li key={i}>
          <span class="hint">{way.slice(1)}</span> {text}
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
        <output class="mono">{encoded(text)}</output>
      </span>
    </label>
  )
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json)
  } catch {
    return null
  }
}

/** Each line as people read it; one that is not whole yet stays as it is. */
function indented(lines: string): string {
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => {
      const value = parsed(line)
      return value === null ? line : JSON.stringify(value, null, 2)
    })
    .join('\n')
}
