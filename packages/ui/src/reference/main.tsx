/** The interactive HTTP API reference at `/docs`, rendered from `/openapi.json`. */
import { render } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Failure } from '../parts/dialog.tsx'
import { Logo } from '../parts/logo.tsx'
import { applyTheme } from '../shell/theme.tsx'
import { CallPanel } from './call-panel.tsx'
import { listCalls, type OpenAPI } from './document.ts'

function Reference() {
  const [document, setDocument] = useState<OpenAPI | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [id, setId] = useState(location.hash.slice(1))
  const [search, setSearch] = useState('')
  useEffect(() => {
    const onHashChange = () => setId(location.hash.slice(1))
    addEventListener('hashchange', onHashChange)
    fetch('openapi.json')
      .then((response) => response.json())
      .then(setDocument, (thrown) => setError(`Could not load openapi.json: ${String(thrown)}`))
    return () => removeEventListener('hashchange', onHashChange)
  }, [])
  if (error !== null)
    return (
      <main class="alone">
        <Failure>{error}</Failure>
      </main>
    )
  if (document === null) return <main class="alone hint">Loading…</main>
  const calls = listCalls(document)
  const words = search.toLowerCase().split(/\s+/)
  const matches = calls.filter(({ path, summary, tag }) =>
    words.every((word) => `${path} ${summary} ${tag}`.toLowerCase().includes(word)),
  )
  const shown = calls.find((call) => call.id === id)
  return (
    <>
      <header class="top">
        <span class="brand">
          <Logo />
          Quorate
        </span>
        <span class="hint">HTTP API {document.info.version}</span>
        <span class="space" />
        <a class="button small" href="ui">
          Dashboard
        </a>
        <a class="button small" href="openapi.json">
          OpenAPI
        </a>
      </header>
      <main class="reference">
        <nav aria-label="Endpoints">
          <input
            type="search"
            aria-label="Search endpoints"
            placeholder="Search"
            value={search}
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
          {document.tags.map(({ name }) => {
            const inTag = matches.filter(({ tag }) => tag === name)
            return (
              inTag.length > 0 && (
                <section key={name}>
                  <h2>{name}</h2>
                  {inTag.map((call) => (
                    <a
                      key={call.id}
                      href={`#${call.id}`}
                      aria-current={call.id === id ? 'page' : undefined}
                    >
                      {call.summary}
                    </a>
                  ))}
                </section>
              )
            )
          })}
          {matches.length === 0 && <p class="empty">No matching endpoints.</p>}
        </nav>
        {shown === undefined ? (
          <article class="call">
            <h1>HTTP API</h1>
            <p>{document.info.description}</p>
            <p>Select an endpoint to see its parameters and try it.</p>
          </article>
        ) : (
          <CallPanel key={shown.id} call={shown} document={document} />
        )}
      </main>
    </>
  )
}

applyTheme()
render(<Reference />, document.body)
