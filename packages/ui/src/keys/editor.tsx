/** The value editor. It saves with compare-and-swap, so it never overwrites a concurrent change. */
import { type Entry, op } from '@quorate/client'
import { useEffect, useState } from 'preact/hooks'
import { Diff } from '../changes/diff.tsx'
import { trackChange } from '../changes/track-change.tsx'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import type { Session } from '../session.ts'
import { availableFormats, FORMATS, type Format, format, parse } from './value.ts'

export interface EditorProps {
  readonly session: Session
  readonly keyBytes: Uint8Array
  /** The entry being edited, or null for a new key. */
  readonly base: Entry | null
  /** The initial value. */
  readonly value: Uint8Array
  readonly as: Format
  /** The text of an unsaved draft to resume. */
  readonly text?: string
  readonly onWrite?: (text: string) => void
  readonly onDone: (isSaved: boolean) => void
}

interface Conflict {
  readonly theirs: Entry | null
  readonly mine: Uint8Array
}

export function Editor(props: EditorProps) {
  const { session, keyBytes, base, value, as, onWrite, onDone } = props
  const [text, setText] = useState(() => props.text ?? format(value, as))
  const [conflict, setConflict] = useState<Conflict | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  const [message, setMessage] = useState('')
  const [{ CodeEditor }, setModule] = useState<Partial<typeof import('./code-editor.tsx')>>({})
  useEffect(() => {
    import('./code-editor.tsx').then(setModule, (thrown) => setError(describeError(thrown)))
  }, [])
  const save = async (expected: Entry | null) => {
    setBusy(true)
    setError(null)
    try {
      const mine = parse(text, as, value)
      const { succeeded, results, revision } = await session.client
        .if(keyBytes, 'mod', '==', expected?.revision ?? 0n)
        .then(op.put(keyBytes, mine, { lease: expected?.lease }))
        .else(op.get(keyBytes))
        .commit({ message })
      if (succeeded) trackChange(session, revision, 'Saved')
      if (succeeded) onDone(true)
      else setConflict({ theirs: results[0], mine })
    } catch (thrown) {
      setError(describeError(thrown))
    }
    setBusy(false)
  }
  if (conflict !== null)
    return (
      <ConflictView
        {...conflict}
        isBusy={isBusy}
        error={error}
        onSave={() => save(conflict.theirs)}
        onDiscard={() => onDone(false)}
        onBack={() => setConflict(null)}
      />
    )
  return (
    <form
      class="editor"
      onSubmit={(event) => {
        event.preventDefault()
        void save(base)
      }}
    >
      {CodeEditor === undefined ? (
        <p class="hint">Loading…</p>
      ) : (
        <CodeEditor
          text={text}
          as={as}
          onChange={(written) => {
            setText(written)
            onWrite?.(written)
          }}
        />
      )}
      <label>
        Change message (optional)
        <input value={message} onInput={(event) => setMessage(event.currentTarget.value)} />
      </label>
      {error !== null && <Failure>{error}</Failure>}
      <div class="actions">
        <button type="submit" class="primary" disabled={isBusy}>
          {base === null ? 'Create' : 'Save'}
        </button>
        <button type="button" onClick={() => onDone(false)}>
          Cancel
        </button>
      </div>
    </form>
  )
}

interface ConflictProps extends Conflict {
  readonly isBusy: boolean
  readonly error: string | null
  readonly onSave: () => void
  readonly onDiscard: () => void
  readonly onBack: () => void
}

function ConflictView(props: ConflictProps) {
  const { theirs, mine, isBusy, error, onSave, onDiscard, onBack } = props
  return (
    <div class="conflict" role="alert">
      <h2>Not saved: the key changed while you were editing</h2>
      <p>
        {theirs === null
          ? 'Another client deleted it.'
          : `Another client updated it at revision ${theirs.revision}. Saving your value would make these changes:`}
      </p>
      {theirs !== null && <Diff from={theirs.value} to={mine} />}
      {error !== null && <Failure>{error}</Failure>}
      <div class="actions">
        <button type="button" class="danger" disabled={isBusy} onClick={onSave}>
          {theirs === null ? 'Recreate key' : 'Overwrite'}
        </button>
        <button type="button" onClick={onBack}>
          Back to editing
        </button>
        <button type="button" onClick={onDiscard}>
          Discard my changes
        </button>
      </div>
    </div>
  )
}

/** Returns the formats in which a value can be edited. An empty value allows all of them. */
export function editableFormats(value: Uint8Array): readonly Format[] {
  return value.length === 0 ? FORMATS : availableFormats(value)
}
