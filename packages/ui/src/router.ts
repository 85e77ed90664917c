/** The dashboard's routes. They are in the URL fragment, so the page works under any base path. */
import { useEffect, useState } from 'preact/hooks'
import { hex, type Raw, rawOf } from './keys/raw.ts'
import { type Route, SIMPLE_PAGES } from './route.ts'

export type { Route }

/** Percent-encodes a key byte by byte, except for slashes. */
function encodeKey(key: Raw): string {
  return key.replace(/[^\w/.~:@-]/g, (byte) => `%${hex(byte.charCodeAt(0)).toUpperCase()}`)
}

function decodeKey(text: string): Raw {
  return rawOf(text).replace(/%([\da-f]{2})/gi, (_, digits) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  )
}

/** Returns undefined unless the text is a positive number that fits in an int64. */
function parseRevision(text: string | null): bigint | undefined {
  return text !== null && /^[1-9]\d{0,17}$/.test(text) ? BigInt(text) : undefined
}

export function hrefOf(route: Route): string {
  switch (route.page) {
    case 'start':
      return '#/'
    case 'config':
    case 'keys': {
      const search = route.query ? [String(new URLSearchParams({ q: route.query }))] : []
      if (route.page === 'keys' && route.isCreating) search.push('new')
      return `#/${route.page}/${encodeKey(route.prefix)}${search.length > 0 ? '?' : ''}${search.join('&')}`
    }
    case 'key':
      return `#/key/${encodeKey(route.key)}${route.revision ? `?revision=${route.revision}` : ''}`
    case 'changes':
      return `#/changes/${encodeKey(route.prefix)}`
    case 'revision':
      return `#/revision/${route.revision}`
    default:
      return `#/${route.page}`
  }
}

function parseRoute(hash: string): Route {
  const [, name = '', rest = '', search = ''] = /^#?\/?([^/?]*)\/?([^?]*)\??(.*)$/s.exec(hash) ?? []
  const parameters = new URLSearchParams(search)
  const key = decodeKey(rest)
  if (name === '') return { page: 'start' }
  const query = parameters.get('q') ?? ''
  if (name === 'config') return { page: 'config', prefix: key, query }
  if (name === 'keys')
    return { page: 'keys', prefix: key, query, isCreating: parameters.has('new') }
  if (name === 'changes') return { page: 'changes', prefix: key }
  const revision = parseRevision(name === 'revision' ? rest : parameters.get('revision'))
  if (name === 'key' && key !== '')
    return revision === undefined ? { page: 'key', key } : { page: 'key', key, revision }
  if (name === 'revision' && revision !== undefined) return { page: 'revision', revision }
  return { page: SIMPLE_PAGES.find((page) => page === name) ?? 'unknown' }
}

/** Goes to a route. With `replace`, it adds no history entry, which suits a search box. */
export function navigate(route: Route, { replace = false } = {}): void {
  if (replace) location.replace(hrefOf(route))
  else location.hash = hrefOf(route)
}

export function useRoute(): Route {
  const [route, setRoute] = useState(() => parseRoute(location.hash))
  useEffect(() => {
    const onHashChange = () => setRoute(parseRoute(location.hash))
    // The fragment may have changed between the first render and this effect.
    onHashChange()
    addEventListener('hashchange', onHashChange)
    return () => removeEventListener('hashchange', onHashChange)
  }, [])
  return route
}
