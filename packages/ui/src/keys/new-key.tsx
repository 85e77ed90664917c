/** The form for a new key. */
import { useState } from 'preact/hooks'
import type { Session } from '../session.ts'
import { Editor } from './editor.tsx'
import { SegmentedControl } from './key-panel.tsx'
import { shortName } from './key-table.tsx'
import { type Raw, rawOf, toBytes } from './raw.ts'
import { FORMATS, type Format } from './value.ts'

export interface NewKeyProps {
  readonly session: Session
  readonly prefix: Raw
  readonly onDone: (raw: string | null) => void
}

export function NewKey({ session, prefix, onDone }: NewKeyProps) {
  const [name, setName] = useState('')
  const [as, setAs] = useState<Format>('text')
  const raw = prefix + rawOf(name)
  return (
    <>
      <label>
        {prefix === '' ? 'Key' : `Key, after ${shortName(prefix)}`}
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
