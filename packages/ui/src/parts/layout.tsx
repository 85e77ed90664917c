/** The building blocks of a page. */

import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import type { IconNode } from '../../vendor/lucide/icons.ts'
import { Icon } from './icon.tsx'

export interface PageHeaderProps {
  readonly title: ComponentChildren
  readonly description?: ComponentChildren
  /** The page's actions. */
  readonly children?: ComponentChildren
}

/** A page's heading. Every page has exactly one. */
export function PageHeader({ title, description, children }: PageHeaderProps) {
  return (
    <header class="page-header">
      <div>
        <h1>{title}</h1>
        {description && <p class="hint">{description}</p>}
      </div>
      {children && <div class="actions">{children}</div>}
    </header>
  )
}

export interface CardProps {
  readonly title?: string
  readonly description?: ComponentChildren
  readonly actions?: ComponentChildren
  /** Removes the padding, for a table or list that extends to the card's edges. */
  readonly isFlush?: boolean
  readonly children: ComponentChildren
}

export function Card({ title, description, actions, isFlush = false, children }: CardProps) {
  const id = useId()
  return (
    <section class="card" aria-labelledby={title === undefined ? undefined : id}>
      {title !== undefined && (
        <header>
          <div>
            <h2 id={id}>{title}</h2>
            {description && <p class="hint">{description}</p>}
          </div>
          {actions && <div class="actions">{actions}</div>}
        </header>
      )}
      <div class={isFlush ? 'card-body flush' : 'card-body'}>{children}</div>
    </section>
  )
}

export type Tone = 'neutral' | 'accent' | 'good' | 'warning' | 'danger'

export interface BadgeProps {
  readonly tone?: Tone
  readonly children: ComponentChildren
}

export function Badge({ tone = 'neutral', children }: BadgeProps) {
  return <span class={`badge tone-${tone}`}>{children}</span>
}

export interface EmptyStateProps {
  readonly icon: IconNode
  readonly title: string
  /** An explanation, and the action to take next. */
  readonly children?: ComponentChildren
}

export function EmptyState({ icon, title, children }: EmptyStateProps) {
  return (
    <div class="empty-state">
      <Icon of={icon} />
      <strong>{title}</strong>
      {children}
    </div>
  )
}
