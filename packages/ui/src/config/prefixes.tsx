/** Finds the prefixes that have a schema. The first load includes this, but not the forms. */
import { isFieldName } from '@quorate/client/internal'
import { GetSchema } from '@quorate/client/rpc'
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { SlidersHorizontal } from '../../vendor/lucide/icons.ts'
import { contains, type Scope, spanOfScope } from '../changes/scope.ts'
import { decodeText, folderOf, type Raw, toBytes, toRaw } from '../keys/raw.ts'
import { QUORUM_WAIT_MS } from '../keys/read.ts'
import { Icon } from '../parts/icon.tsx'
import { useRetrying } from '../parts/retry.ts'
import { hrefOf, navigate, type Route } from '../router.ts'
import type { Session } from '../session.ts'

/** Returns the prefixes with a schema that the user may see, at or below `under`. */
export async function readPrefixes({ client }: Session, under: Raw): Promise<readonly Raw[]> {
  return (await client.call(GetSchema, { prefix: toBytes(under) })).prefixes.map(toRaw)
}

/** Like `readPrefixes`, and retries until it succeeds. With null, it reads nothing. */
export function usePrefixes(session: Session, under: Raw | null) {
  const [prefixes, setPrefixes] = useState<readonly Raw[] | null>(null)
  const failure = useRetrying(async () => {
    if (under !== null) setPrefixes(await readPrefixes(session, under))
  }, [session])
  return { prefixes, failure }
}

/**
 * Reports whether the user may read keys outside the prefixes that have a form. That is assumed in
 * an outage, when only the Keys page can show values.
 */
export function usePlainKeys(session: Session): boolean {
  const { prefixes, failure } = usePrefixes(session, session.isRoot ? null : '')
  if (prefixes === null) return session.isRoot || failure !== null
  const forms = prefixes.filter((prefix) => prefix !== '').map((prefix) => spanOfScope({ prefix }))
  return !session.readable.every((span) => forms.some((form) => contains(form, span)))
}

/** Returns the route to the form of one of the keys, if one of the `prefixes` has such a form. */
export function formFor(prefixes: readonly Raw[], keys: Scope) {
  const raw = 'key' in keys ? keys.key : keys.prefix
  const folder = folderOf(raw)
  const name = decodeText(toBytes(raw.slice(folder.length))) ?? ''
  if ('key' in keys)
    return prefixes.includes(folder) && isFieldName(name) ? formOf(folder, name) : undefined
  const prefix = prefixes.find((other) => other === folder || other.startsWith(raw))
  return prefix === undefined ? undefined : formOf(prefix)
}

interface StartProps {
  readonly session: Session
  /** Shown to root while no quorum responds. */
  readonly children: ComponentChildren
}

/** Opens the Configuration page if it has a form, and else the Overview or the Keys page. */
export function Start({ session, children }: StartProps) {
  const { prefixes } = usePrefixes(session, '')
  const [isLate, setLate] = useState(false)
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), QUORUM_WAIT_MS)
    return () => clearTimeout(timer)
  }, [])
  useEffect(() => {
    // The user may have just left this page.
    if (prefixes === null || location.hash.length > '#/'.length) return
    const [prefix] = prefixes
    const other = session.isRoot
      ? ({ page: 'overview' } as const)
      : ({ page: 'keys', prefix: '' } as const)
    navigate(prefix === undefined ? other : formOf(prefix), { replace: true })
  }, [prefixes])
  return isLate && session.isRoot ? children : <p class="loading">Loading…</p>
}

export const formOf = (prefix: Raw, query = '') => ({ page: 'config', prefix, query }) as const

/** Sends the user from the Keys page to a form. */
export function FormLink({ to }: { readonly to: Route }) {
  return (
    <p class="note">
      <Icon of={SlidersHorizontal} /> This is configuration, so changes are reviewed before they are
      saved. <a href={hrefOf(to)}>Edit it in its form</a>
    </p>
  )
}
