/** The Keys tab: the key list and the details side by side, or one at a time on narrow screens. */
import { useState } from 'preact/hooks'
import type { Session } from '../session.ts'
import { Editor } from './editor.tsx'
import { FolderPanel } from './folder-panel.tsx'
import { KeyList } from './key-list.tsx'
import { KeyPanel, SegmentedControl } from './key-panel.tsx'
import { formatKey, rawOf, toBytes } from './raw.ts'
import type { Node } from './tree.ts'
import { FORMATS, type Format } from './value.ts'

export function KeysView({ session }: { readonly session: Session }) {
  const [selected, setSelected] = useState<Node | 'new' | null>(null)
  const node = selected === 'new' ? null : selected
  const isSingleKey = selected === 'new' || node?.kind === 'key'
  return (
    <div class={`keys fill ${isSingleKey ? 'detailed' : ''}`}>
      <h1 class="unseen">Keys</h1>
      <KeyList
        session={session}
        selected={node}
        onSelect={setSelected}
        onNew={() => setSelected('new')}
      />
      <section class="detail" aria-label={isSingleKey ? 'Selected key' : 'Selected keys'}>
        <header>
          {selected !== null && (
            <button type="button" class="back" onClick={() => setSelected(null)}>
              {isSingleKey ? 'Back' : 'All keys'}
            </button>
          )}
          {selected === null ? (
            <h2>All keys</h2>
          ) : (
            <h2 class="mono break">{node === null ? 'New key' : formatKey(node.raw)}</h2>
          )}
        </header>
        {selected === 'new' && (
          <NewKey
            session={session}
            onDone={(raw) => setSelected(raw === null ? null : { kind: 'key', raw })}
          />
        )}
        {node?.kind === 'key' && <KeyPanel key={node.raw} session={session} raw={node.raw} />}
        {!isSingleKey && (
          <FolderPanel key={node?.raw ?? ''} session={session} raw={node?.raw ?? ''} />
        )}
      </section>
    </div>
  )
}

interface NewKeyProps {
  readonly session: Session
  readonly onDone: (raw: string | null) => void
}

function NewKey({ session, onDone }: NewKeyProps) {
  const [name, setName] = useState('')
  const [as, setAs] = useState<Format>('text')
  const raw = rawOf(name)
  return (
    <>
      <label>
        Key
        <input
          class="mono"
          value={name}
          spellcheck={false}
          placeholder="app/config/timeout"
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <SegmentedControl options={FORMATS} chosen={as} label="Value format" onChoose={setAs} />
      <Editor
        session={session}
        keyBytes={toBytes(raw)}
        base={null}
        value={new Uint8Array(0)}
        as={as}
        onDone={(isSaved) => onDone(isSaved ? raw : null)}
      />
    </>
  )
}
