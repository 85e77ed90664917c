import { useState } from 'preact/hooks'
import { SunMoon } from '../../vendor/lucide/icons.ts'
import { Icon } from '../parts/icon.tsx'
import { Menu } from '../parts/menu.tsx'

const STORAGE_KEY = 'quorate theme'

const savedTheme = () => localStorage.getItem(STORAGE_KEY) ?? 'System'

/** Applies the saved theme. Call it before the first render. */
export function applyTheme(): void {
  document.documentElement.dataset.theme = savedTheme().toLowerCase()
}

/** Lets the user override the system's color scheme. */
export function ThemeMenu() {
  const [theme, setTheme] = useState(savedTheme)
  const items = ['System', 'Light', 'Dark'].map((title) => ({
    title,
    isChecked: title === theme,
    onSelect: () => {
      localStorage.setItem(STORAGE_KEY, title)
      applyTheme()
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
