/** The frame around every page. */
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { ClusterContext, useClusterPolls } from '../cluster/poll.ts'
import { Toasts } from '../parts/toast.tsx'
import { clusterName, deploymentName } from '../session.ts'
import { Banners } from './banners.tsx'
import { Sidebar, type SidebarProps, sectionOf } from './sidebar.tsx'

export function Shell(props: SidebarProps & { readonly children: ComponentChildren }) {
  const { session, route, onLogOut, children } = props
  const title = sectionOf(route)?.title ?? (route.page === 'start' ? 'Dashboard' : 'Page not found')
  const cluster = useClusterPolls(session)
  const main = useRef<HTMLElement>(null)
  const focusPage = () => main.current?.focus({ preventScroll: true })
  useEffect(() => {
    // After a click in the navigation, continue with the new page.
    if (document.activeElement?.closest('.sidebar')) focusPage()
    scrollTo(0, 0)
    document.title = `${title}, ${clusterName} on ${deploymentName} – Quorate`
  }, [title])
  return (
    <div class="shell">
      <button type="button" class="skip" onClick={focusPage}>
        Skip to content
      </button>
      <Sidebar session={session} route={route} onLogOut={onLogOut} />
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
