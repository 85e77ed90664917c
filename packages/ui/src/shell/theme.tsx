import { SunMoon } from 'lucide'
import { useLayoutEffect, useState } from 'preact/hooks'
import { Icon } from '../parts/icon.tsx'
import { Menu } from '../parts/menu.tsx'

const STORAGE_KEY = 'quorate theme'

/** Lets the user override the system's color scheme. */
export function ThemeMenu() {
  const [theme, setTheme] = useState(() => localStorage.getItem(STORAGE_KEY) ?? 'System')
  useLayoutEffect(() => {
    document.documentElement.dataset.theme = theme.toLowerCase()
  }, [theme])
  const items = ['System', 'Light', 'Dark'].map((title) => ({
    title,
    isChecked: title === theme,
    onSelect: () => {
      localStorage.setItem(STORAGE_KEY, title)
      setTheme(title)
    },
  }))
  return (
    <Menu label="Theme" className="ghost" items={items}>
      <Icon of={SunMoon} />
      Theme
    </Menu>
  )
}
