/** A virtualized list that renders only the visible rows. */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'

/** Extra rows rendered above and below the viewport, so that scrolling shows no gaps. */
const OVERSCAN = 12

export interface VirtualListProps {
  readonly count: number
  /** The row height, in pixels. */
  readonly height: number
  /** The row to scroll into view whenever `scrollKey` changes. */
  readonly active: number
  readonly scrollKey: unknown
  readonly children: (index: number) => ComponentChildren
}

export function VirtualList({ count, height, active, scrollKey, children }: VirtualListProps) {
  const box = useRef<HTMLDivElement>(null)
  const [{ top, viewport }, setView] = useState({ top: 0, viewport: 800 })
  useLayoutEffect(() => {
    const element = box.current
    if (element === null) return
    const measure = () => setView({ top: element.scrollTop, viewport: element.clientHeight })
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    element.addEventListener('scroll', measure, { passive: true })
    return () => {
      observer.disconnect()
      element.removeEventListener('scroll', measure)
    }
  }, [])
  useLayoutEffect(() => {
    const element = box.current
    if (element === null || active < 0) return
    const at = active * height
    if (at < element.scrollTop) element.scrollTop = at
    else if (at + height > element.scrollTop + element.clientHeight)
      element.scrollTop = at + height - element.clientHeight
  }, [scrollKey, height])
  const first = Math.max(0, Math.floor(top / height) - OVERSCAN)
  const end = Math.min(count, Math.ceil((top + viewport) / height) + OVERSCAN)
  const shown = Array.from({ length: Math.max(0, end - first) }, (_, i) => children(first + i))
  return (
    <div class="virtual" ref={box} role="presentation">
      <div role="presentation" style={{ height: `${count * height}px` }}>
        <div role="presentation" style={{ transform: `translateY(${first * height}px)` }}>
          {shown}
        </div>
      </div>
    </div>
  )
}
