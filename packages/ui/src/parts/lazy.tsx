import type { ComponentType, FunctionComponent } from 'preact'
import { useEffect, useState } from 'preact/hooks'

/**
 * Returns a component whose code loads when it is first rendered:
 * `lazy(async () => (await import('./editor.tsx')).Editor)`.
 */
export function lazy<P extends object>(
  load: () => Promise<ComponentType<P>>,
): FunctionComponent<P> {
  let Loaded: ComponentType<P> | undefined
  return (props) => {
    const [state, setState] = useState<'loading' | 'loaded' | 'failed'>('loading')
    useEffect(() => {
      if (Loaded !== undefined) return setState('loaded')
      load().then(
        (component) => {
          Loaded = component
          setState('loaded')
        },
        () => setState('failed'),
      )
    }, [])
    if (Loaded !== undefined) return <Loaded {...props} />
    if (state !== 'failed') return <p class="loading">Loading…</p>
    // A deploy removes the previous version's files, and browsers do not retry a failed import.
    return (
      <p class="failure bar" role="alert">
        Part of the dashboard could not be loaded. Quorate may have been updated, or you may be
        offline.
        <button type="button" onClick={() => location.reload()}>
          Reload
        </button>
      </p>
    )
  }
}
