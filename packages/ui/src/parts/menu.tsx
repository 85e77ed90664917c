/** A button that opens a menu. The browser's popover handles Escape and clicks outside. */

import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Check, Ellipsis, type IconNode } from '../../vendor/lucide/icons.ts'
import { Icon } from './icon.tsx'

export interface MenuItem {
  readonly title: string
  readonly icon?: IconNode
  readonly isDangerous?: boolean
  /** Set this on every item of a group in which one item is chosen. */
  readonly isChecked?: boolean
  readonly onSelect: () => void
}

export interface MenuProps {
  /** The button's accessible name, such as "Actions for m1". */
  readonly label: string
  readonly items: readonly MenuItem[]
  /** The button's CSS classes. */
  readonly className?: string
  /** The button's content. The default is an ellipsis. */
  readonly children?: ComponentChildren
}

/** The distance between a popover and its button or the edge of the window, in pixels. */
const GAP = 4

/** Places an open popover below its button, or above it if there is no room. */
function place(popover: HTMLElement, button: HTMLElement): void {
  const anchor = button.getBoundingClientRect()
  const { offsetWidth: width, offsetHeight: height } = popover
  const fitsRight = anchor.left + width + GAP <= document.documentElement.clientWidth
  const fitsBelow = anchor.bottom + height + 2 * GAP <= innerHeight
  const top = fitsBelow ? anchor.bottom + GAP : anchor.top - height - GAP
  popover.style.left = `${Math.max(GAP, fitsRight ? anchor.left : anchor.right - width)}px`
  popover.style.top = `${Math.max(GAP, top)}px`
}

function moveFocus(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  const items = [...event.currentTarget.querySelectorAll('button')]
  const at = items.indexOf(document.activeElement as HTMLButtonElement)
  const next = { ArrowDown: (at + 1) % items.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key]
  if (event.key === 'Tab') event.currentTarget.hidePopover()
  if (next === undefined) return
  event.preventDefault()
  event.stopPropagation()
  items.at(next)?.focus()
}

export function Menu({ label, items, className = 'ghost square', children }: MenuProps) {
  const id = useId()
  const button = useRef<HTMLButtonElement>(null)
  const menu = useRef<HTMLDivElement>(null)
  const [isOpen, setOpen] = useState(false)
  useLayoutEffect(() => {
    const [popover, anchor] = [menu.current, button.current]
    if (!isOpen || popover === null || anchor === null) return undefined
    const follow = () => place(popover, anchor)
    follow()
    popover.querySelector('button')?.focus({ preventScroll: true })
    addEventListener('scroll', follow, { capture: true, passive: true })
    return () => removeEventListener('scroll', follow, { capture: true })
  }, [isOpen])
  const select = (item: MenuItem) => {
    menu.current?.hidePopover()
    // A dialog that the item opens returns the focus to this button when it closes.
    button.current?.focus()
    item.onSelect()
  }
  return (
    <>
      <button
        ref={button}
        type="button"
        class={className}
        aria-label={label}
        aria-haspopup="menu"
        popovertarget={id}
      >
        {children ?? <Icon of={Ellipsis} />}
      </button>
      <div
        ref={menu}
        id={id}
        class="menu"
        popover="auto"
        role="menu"
        aria-label={label}
        onToggle={(event) => setOpen(event.newState === 'open')}
        onKeyDown={moveFocus}
      >
        {isOpen &&
          items.map((item) => (
            <button
              key={item.title}
              type="button"
              class={item.isDangerous ? 'danger' : undefined}
              {...(item.isChecked === undefined
                ? { role: 'menuitem' }
                : { role: 'menuitemradio', 'aria-checked': item.isChecked })}
              onClick={() => select(item)}
            >
              {item.icon && <Icon of={item.icon} />}
              <span>{item.title}</span>
              {item.isChecked && <Icon of={Check} />}
            </button>
          ))}
      </div>
    </>
  )
}
