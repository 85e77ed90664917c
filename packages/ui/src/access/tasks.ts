/** The row actions shared by the users and roles tables. */
import type { RowAction } from '../parts/table.tsx'

export type Task<T> = 'new' | { readonly kind: 'edit' | 'delete'; readonly item: T }

/** Returns the actions for a row. The root role cannot be edited. */
export function rowActions<T extends { readonly name: string }>(
  noun: 'user' | 'role',
  onChoose: (task: Task<T>) => void,
): (item: T) => readonly RowAction[] {
  return (item) => {
    const remove = {
      title: 'Delete',
      label: `Delete ${noun} ${item.name}`,
      isDangerous: true,
      onClick: () => onChoose({ kind: 'delete', item }),
    }
    const edit = {
      title: 'Edit',
      label: `Edit ${noun} ${item.name}`,
      onClick: () => onChoose({ kind: 'edit', item }),
    }
    return noun === 'role' && item.name === 'root' ? [remove] : [edit, remove]
  }
}
