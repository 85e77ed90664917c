/** The navigation: a sidebar, or a bar with a menu button on narrow screens. */

import { useEffect, useRef, useState } from 'preact/hooks'
import {
  History,
  KeyRound,
  LayoutDashboard,
  LockKeyhole,
  LogOut,
  Menu as MenuIcon,
  Server,
  SlidersHorizontal,
  Timer,
  Users,
  Wrench,
  X,
} from '../../vendor/lucide/icons.ts'
import { usePlainKeys } from '../config/prefixes.tsx'
import { Environment } from '../parts/environment.tsx'
import { Icon } from '../parts/icon.tsx'
import { Logo } from '../parts/logo.tsx'
import { hrefOf, type Route } from '../router.ts'
import type { Session } from '../session.ts'
import { hasOwnPassword, PasswordDialog } from './password.tsx'
import { Switcher } from './switcher.tsx'
import { ThemeMenu } from './theme.tsx'

const LINKS = [
  { title: 'Configuration', icon: SlidersHorizontal, to: { page: 'config', prefix: '' } },
  { title: 'Changes', icon: History, to: { page: 'changes', prefix: '' } },
  { title: 'Keys', icon: KeyRound, to: { page: 'keys', prefix: '' } },
  { title: 'Overview', icon: LayoutDashboard, to: { page: 'overview' } },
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
  /** The login page shows the notice. */
  readonly onLogOut: (notice?: string) => void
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
  const [isChangingPassword, setChangingPassword] = useState(false)
  const current = sectionOf(route)
  const hasPlainKeys = usePlainKeys(session)
  const links = LINKS.filter(
    ({ to: { page } }) =>
      session.isRoot ||
      page === 'config' ||
      page === 'changes' ||
      (page === 'keys' && hasPlainKeys),
  )
  return (
    <header class={isOpen ? 'sidebar open' : 'sidebar'}>
      <div class="sidebar-top">
        <a class="brand" href="#/">
          <Logo />
          Quorate
        </a>
        <Environment />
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
      </div>
      <Switcher session={session} />
      <nav aria-label="Main">
        {links.map((link) => (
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
        <p class="identity hint break">
          {session.user === null ? 'No login required' : `Logged in as ${session.user}`}
        </p>
        <ThemeMenu />
        {hasOwnPassword(session) && (
          <button type="button" class="ghost" onClick={() => setChangingPassword(true)}>
            <Icon of={LockKeyhole} />
            Change password
          </button>
        )}
        {session.user !== null && (
          <button type="button" class="ghost" onClick={() => onLogOut()}>
            <Icon of={LogOut} />
            {session.authorization === undefined ? 'Switch user' : 'Log out'}
          </button>
        )}
      </div>
      {isChangingPassword && (
        <PasswordDialog
          session={session}
          onChanged={() => onLogOut('Your password has changed. Log in with the new one.')}
          onClose={() => setChangingPassword(false)}
        />
      )}
    </header>
  )
}
