/** The navigation: a sidebar, or a bar with a menu button on narrow screens. */
import {
  History,
  KeyRound,
  LayoutDashboard,
  LogOut,
  Menu as MenuIcon,
  Server,
  SlidersHorizontal,
  Timer,
  Users,
  Wrench,
  X,
} from 'lucide'
import { useEffect, useRef, useState } from 'preact/hooks'
import { Icon } from '../parts/icon.tsx'
import { Logo } from '../parts/logo.tsx'
import { hrefOf, type Route } from '../router.ts'
import { deploymentName, type Session } from '../session.ts'
import { Switcher } from './switcher.tsx'
import { ThemeMenu } from './theme.tsx'

const LINKS = [
  { title: 'Configuration', icon: SlidersHorizontal, to: { page: 'config', prefix: '' } },
  { title: 'Overview', icon: LayoutDashboard, to: { page: 'overview' } },
  { title: 'Keys', icon: KeyRound, to: { page: 'keys', prefix: '' } },
  { title: 'Changes', icon: History, to: { page: 'changes', prefix: '' } },
  { title: 'Leases', icon: Timer, to: { page: 'leases' } },
  { title: 'Cluster', icon: Server, to: { page: 'cluster' } },
  { title: 'Access', icon: Users, to: { page: 'access' } },
  { title: 'Operations', icon: Wrench, to: { page: 'operations' } },
] as const

/** Returns the link to the section that contains a route. */
export function sectionOf({ page }: Route) {
  const section = page === 'key' ? 'keys' : page === 'revision' ? 'changes' : page
  return LINKS.find(({ to }) => to.page === section)
}

export interface SidebarProps {
  readonly session: Session
  readonly route: Route
  readonly onLogOut: () => void
}

export function Sidebar({ session, route, onLogOut }: SidebarProps) {
  const [isOpen, setOpen] = useState(false)
  useEffect(() => setOpen(false), [route])
  const toggle = useRef<HTMLButtonElement>(null)
  useEffect(() => {
    if (!isOpen) return undefined
    const onKeyDown = ({ key }: KeyboardEvent) => {
      if (key !== 'Escape' || document.querySelector(':popover-open') !== null) return
      setOpen(false)
      toggle.current?.focus()
    }
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [isOpen])
  const current = sectionOf(route)
  return (
    <header class={isOpen ? 'sidebar open' : 'sidebar'}>
      <div class="sidebar-top">
        <a class="brand" href="#/">
          <Logo />
          Quorate
        </a>
        <Switcher session={session} />
        <button
          type="button"
          ref={toggle}
          class="ghost square sidebar-toggle"
          aria-label="Menu"
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          <Icon of={isOpen ? X : MenuIcon} />
        </button>
        <p class="identity hint break">
          <strong>{deploymentName}</strong>
          <span>
            {session.user === null ? 'No login required' : `Logged in as ${session.user}`}
          </span>
        </p>
      </div>
      <nav aria-label="Main">
        {LINKS.filter(({ to }) => to.page !== 'operations' || session.isRoot).map((link) => (
          <a
            key={link.title}
            href={hrefOf(link.to)}
            aria-current={link === current ? 'page' : undefined}
          >
            <Icon of={link.icon} />
            {link.title}
          </a>
        ))}
      </nav>
      <div class="sidebar-bottom">
        <ThemeMenu />
        {session.user !== null && (
          <button type="button" class="ghost" onClick={onLogOut}>
            <Icon of={LogOut} />
            {session.authorization === undefined ? 'Switch user' : 'Log out'}
          </button>
        )}
      </div>
    </header>
  )
}
