/** A generic table. The first column is the row header. */
import type { ComponentChildren } from 'preact'
import { HorizontalScroll } from './horizontal-scroll.tsx'
import { Menu } from './menu.tsx'

export interface Column<T> {
  readonly title: string
  /** The CSS classes of the cells: `number`, `mono` or `cut`. */
  readonly className?: string
  readonly cell: (item: T) => ComponentChildren
  /** The full text of a truncated cell. */
  readonly tooltip?: (item: T) => string | undefined
}

/** An action button in a row. */
export interface RowAction {
  readonly title: string
  /** The accessible name, which includes the item's name for screen readers. */
  readonly label: string
  readonly isDangerous?: boolean
  readonly onClick: () => void
}

export interface TableProps<T> {
  readonly columns: readonly Column<T>[]
  readonly items: readonly T[]
  readonly keyOf: (item: T) => string | number | bigint
  /** The text shown if there are no items. */
  readonly empty: string
  /** Null if the user may not act on any item. */
  readonly tasks?: ((item: T) => readonly RowAction[]) | null
  readonly isDimmed?: (item: T) => boolean
}

/** Keeps destructive actions out of sight until the user asks for them. */
function DangerMenu({ tasks }: { readonly tasks: readonly RowAction[] }) {
  if (tasks.length === 0) return null
  const items = tasks.map(({ title, onClick }) => ({ title, isDangerous: true, onSelect: onClick }))
  return (
    <Menu
      label={`More actions (${tasks.map(({ label }) => label).join(', ')})`}
      className="ghost small square"
      items={items}
    />
  )
}

export function Table<T>(props: TableProps<T>) {
  const { columns, items, keyOf, empty, tasks = null, isDimmed } = props
  if (items.length === 0) return <p class="empty">{empty}</p>
  return (
    <HorizontalScroll>
      <table class="records">
        <thead>
          <tr>
            {columns.map(({ title, className }) => (
              <th key={title} class={className === 'number' ? className : undefined}>
                {title}
              </th>
            ))}
            {tasks !== null && (
              <th>
                <span class="unseen">Actions</span>
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {items.map((item) => (
            <tr key={keyOf(item)} class={isDimmed?.(item) ? 'hint' : undefined}>
              {columns.map(({ title, className, cell, tooltip }, i) => {
                const Cell = i === 0 ? 'th' : 'td'
                return (
                  <Cell
                    key={title}
                    scope={i === 0 ? 'row' : undefined}
                    class={className}
                    data-title={title}
                    title={tooltip?.(item)}
                  >
                    {cell(item)}
                  </Cell>
                )
              })}
              {tasks !== null && (
                <td class="tasks">
                  {tasks(item)
                    .filter((task) => !task.isDangerous)
                    .map((task) => (
                      <button
                        key={task.title}
                        type="button"
                        class="small"
                        aria-label={task.label}
                        onClick={task.onClick}
                      >
                        {task.title}
                      </button>
                    ))}
                  <DangerMenu tasks={tasks(item).filter((task) => task.isDangerous)} />
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </HorizontalScroll>
  )
}
