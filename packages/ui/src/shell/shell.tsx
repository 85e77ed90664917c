/** The frame around every page. */
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { ClusterContext, useClusterPolls } from '../cluster/poll.ts'
import { useTitle } from '../parts/environment.tsx'
import { Toasts } from '../parts/toast.tsx'
import { Banners } from './banners.tsx'
import { Sidebar, type SidebarProps, sectionOf } from './sidebar.tsx'

export function Shell(props: SidebarProps & { readonly children: ComponentChildren }) {
  const { children, ...sidebar } = props
  const { session, route } = sidebar
  const title = sectionOf(route)?.title ?? (route.page === 'start' ? 'Dashboard' : 'Page not found')
  useTitle(title)
  const cluster = useClusterPolls(session)
  const main = useRef<HTMLElement>(null)
  const focusPage = () => main.current?.focus({ preventScroll: true })
  useEffect(() => {
    // After a click in the navigation, continue with the new page.
    if (document.activeElement?.closest('.sidebar')) focusPage()
    scrollTo(0, 0)
  }, [title])
  return (
    <div class="shell">
      <button type="button" class="skip" onClick={focusPage}>
        Skip to content
      </button>
      <Sidebar {...sidebar} />
      <main ref={main} tabIndex={-1}>
        <ClusterContext.Provider value={cluster}>
          <Banners session={session} />
          {children}
        </ClusterContext.Provider>
      </main>
      <Toasts />
    </div>
  )
}
