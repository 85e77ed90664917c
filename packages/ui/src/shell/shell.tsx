/** The frame around every page. */
import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { Toasts } from '../parts/toast.tsx'
import { clusterName } from '../session.ts'
import { Sidebar, type SidebarProps, sectionOf } from './sidebar.tsx'

export function Shell(props: SidebarProps & { readonly children: ComponentChildren }) {
  const { session, route, onLogOut, children } = props
  const title = sectionOf(route)?.title ?? 'Page not found'
  useEffect(() => {
    document.title = `${title}, ${clusterName} – Quorate`
  }, [title])
  return (
    <div class="shell">
      <Sidebar session={session} route={route} onLogOut={onLogOut} />
      <main>{children}</main>
      <Toasts />
    </div>
  )
}
