/** The key browser: a lazily loaded tree or flat list of keys. */
import { useEffect, useRef, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { type LoadFailure, RETRY_MS, useRetry } from '../parts/retry.ts'
import { VirtualList } from '../parts/virtual.tsx'
import type { Session } from '../session.ts'
import { formatKey, formatKeyCount, type Raw, rawOf } from './raw.ts'
import {
  type Folder,
  KeyTree,
  type Node,
  type NodeRow,
  type PlaceholderRow,
  type Row,
} from './tree.ts'

const ROW_HEIGHT = 26
const SEPARATORS = [
  ['/', 'Group by /'],
  ['.', 'Group by .'],
  [':', 'Group by :'],
  ['', 'Flat list'],
] as const

/**
 * Returns a live tree of the keys with this prefix. Also returns an error if the tree's watch has
 * failed.
 */
function useTree(session: Session, prefix: Raw, separator: string) {
  const [tree, setTree] = useState<KeyTree | null>(null)
  const [failed, setFailed] = useState<LoadFailure | null>(null)
  const retries = useRetry(failed)
  const [, draw] = useState(0)
  useEffect(() => {
    let frame = 0
    // Render at most once per frame, however many changes arrive.
    const onChange = () => {
      frame ||= requestAnimationFrame(() => {
        frame = 0
        draw((drawn) => drawn + 1)
      })
    }
    const created = new KeyTree(session, prefix, separator, onChange)
    setTree(created)
    setFailed(null)
    created.run().catch((thrown) => setFailed({ message: describeError(thrown) }))
    return () => {
      cancelAnimationFrame(frame)
      created.close()
    }
  }, [session, prefix, separator, retries])
  return { tree, error: failed?.message ?? null }
}

export interface KeyListProps {
  readonly session: Session
  readonly selected: Node | null
  readonly onSelect: (node: Node) => void
  readonly onNew: () => void
}

export function KeyList({ session, selected, onSelect, onNew }: KeyListProps) {
  const [text, setText] = useState('')
  const [prefix, setPrefix] = useState('')
  const [separator, setSeparator] = useState('/')
  const { tree, error } = useTree(session, prefix, separator)
  useEffect(() => {
    const timer = setTimeout(() => setPrefix(rawOf(text)), 200)
    return () => clearTimeout(timer)
  }, [text])
  return (
    <section class="list" aria-label="Keys">
      <div class="bar">
        <input
          type="search"
          aria-label="Filter by prefix"
          placeholder="Filter by prefix…"
          spellcheck={false}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <select
          aria-label="Group keys"
          value={separator}
          onChange={(event) => setSeparator(event.currentTarget.value)}
        >
          {SEPARATORS.map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
        </select>
        <button type="button" onClick={onNew}>
          New key
        </button>
      </div>
      {error !== null && <Failure>{error}</Failure>}
      {session.readable.length === 0 ? (
        <p class="empty">You do not have permission to read any keys.</p>
      ) : (
        tree !== null && (
          <Tree tree={tree} prefix={prefix} selected={selected} onSelect={onSelect} />
        )
      )}
      <p class="foot" role="status">
        {tree?.count == null ? 'Counting…' : formatKeyCount(tree.count)}
        {prefix !== '' && ` starting with ${formatKey(prefix)}`}
      </p>
    </section>
  )
}

interface TreeProps extends Pick<KeyListProps, 'selected' | 'onSelect'> {
  readonly tree: KeyTree
  /** The search text; empty if there is none. */
  readonly prefix: Raw
}

/** The row that has the keyboard focus. */
interface Focus {
  readonly index: number
  readonly row: Row | undefined
}

/**
 * Returns the focused row's current index after rows were added or removed. If the row is gone,
 * keeps the old index.
 */
function indexOf({ index, row }: Focus, rows: readonly Row[]): number {
  const last = Math.min(index, rows.length - 1)
  // After a placeholder row is replaced by loaded keys, stay at the same position.
  if (row === undefined || 'more' in row) return last
  const isFocused = (candidate: Row | undefined) =>
    candidate !== undefined && 'node' in candidate && candidate.node === row.node
  const found = isFocused(rows[index]) ? index : rows.findIndex(isFocused)
  return found < 0 ? last : found
}

/** Returns the index of the row that a navigation key moves to. */
function step(key: string, rows: readonly Row[], at: number): number {
  const depth = rows[at]?.depth ?? 0
  const targets: Record<string, number> = {
    ArrowDown: at + 1,
    ArrowUp: at - 1,
    Home: 0,
    End: rows.length - 1,
    PageDown: at + 20,
    PageUp: at - 20,
    ArrowLeft: rows.findLastIndex((row, i) => i < at && row.depth < depth),
  }
  return Math.max(0, Math.min(targets[key] ?? at, rows.length - 1))
}

function Tree({ tree, prefix, selected, onSelect }: TreeProps) {
  const { rows } = tree
  const [focus, setFocus] = useState<Focus>({ index: -1, row: undefined })
  const active = indexOf(focus, rows)
  const setActive = (index: number) => setFocus({ index, row: rows[index] })
  const box = useRef<HTMLDivElement>(null)
  // If loading fails, the placeholder row shows the error.
  const toggle = (folder: Folder) => void tree.toggle(folder).catch(() => {})
  const choose = (index: number) => {
    setActive(index)
    const row = rows[index]
    if (row === undefined || 'more' in row) return
    onSelect(row.node)
    if (row.node.kind === 'folder') toggle(row.node)
  }
  const onKeyDown = (event: KeyboardEvent) => {
    const row = rows[active]
    const folder = row !== undefined && 'node' in row && row.node.kind === 'folder' && row.node
    if (event.key === 'Enter' || event.key === ' ') choose(active)
    else if (event.key === 'ArrowRight' && folder && !folder.isOpen) toggle(folder)
    else if (event.key === 'ArrowLeft' && folder && folder.isOpen) toggle(folder)
    else if (/^(?:Arrow(?!Right)|Page|Home|End)/.test(event.key))
      setActive(step(event.key, rows, active))
    else return
    event.preventDefault()
  }
  if (rows.length === 0 && tree.root.loading === null && tree.count !== null)
    return (
      <p class="empty">
        {prefix === ''
          ? 'No keys yet. Click "New key" to create one.'
          : `No keys start with "${formatKey(prefix)}". Search matches only the start of a key.`}
      </p>
    )
  return (
    <div
      class="tree"
      ref={box}
      role="tree"
      aria-label="Keys"
      tabIndex={0}
      aria-activedescendant={active < 0 ? undefined : `row-${active}`}
      onKeyDown={onKeyDown}
    >
      <VirtualList count={rows.length} height={ROW_HEIGHT} active={active} scrollKey={focus}>
        {(index) => {
          const row = rows[index] as Row
          if ('more' in row) return <MoreRow key={`more ${row.more.raw}`} row={row} tree={tree} />
          return (
            <TreeRow
              key={`${row.node.kind} ${row.node.raw}`}
              id={`row-${index}`}
              row={row}
              isActive={index === active}
              isSelected={selected?.raw === row.node.raw && selected.kind === row.node.kind}
              onClick={() => choose(index)}
            />
          )
        }}
      </VirtualList>
    </div>
  )
}

interface TreeRowProps {
  readonly id: string
  readonly row: NodeRow
  readonly isActive: boolean
  readonly isSelected: boolean
  readonly onClick: () => void
}

function TreeRow({
  id,
  row: { node, depth, nameOffset },
  isActive,
  isSelected,
  onClick,
}: TreeRowProps) {
  const isFolder = node.kind === 'folder'
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the tree handles the keyboard.
    // biome-ignore lint/a11y/useFocusableInteractive: the tree has the focus.
    <div
      id={id}
      class={`row ${node.kind}${isActive ? ' active' : ''}`}
      role="treeitem"
      aria-level={depth + 1}
      aria-selected={isSelected}
      aria-expanded={isFolder ? node.isOpen : undefined}
      style={{ paddingLeft: `${10 + depth * 16}px` }}
      title={formatKey(node.raw)}
      onClick={onClick}
    >
      <span class="twist" aria-hidden="true" />
      <span class="name">{formatKey(node.raw.slice(nameOffset)) || '(empty name)'}</span>
    </div>
  )
}

/** A placeholder row that loads the next page when it scrolls into view. */
function MoreRow({
  row: { more, depth },
  tree,
}: {
  readonly row: PlaceholderRow
  readonly tree: KeyTree
}) {
  const [error, setError] = useState<string | null>(null)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    let isStopped = false
    const load = () => {
      tree.load(more).catch((thrown) => {
        if (isStopped) return
        setError(describeError(thrown))
        timer = setTimeout(load, RETRY_MS)
      })
    }
    load()
    return () => {
      isStopped = true
      clearTimeout(timer)
    }
  }, [tree, more, more.next])
  return (
    <div class="row more" role="presentation" style={{ paddingLeft: `${26 + depth * 16}px` }}>
      {error ?? 'Loading…'}
    </div>
  )
}
