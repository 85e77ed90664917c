/** The value editor. It saves with compare-and-swap, so it never overwrites a concurrent change. */
import type { Entry } from '@quorate/client'
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Diff } from '../changes/diff.tsx'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import type { Session } from '../session.ts'
import type { Draft } from './drafts.ts'
import type { Raw } from './raw.ts'
import { parse } from './value.ts'
import { writeKey } from './write.ts'

export interface EditorProps {
  readonly session: Session
  readonly raw: Raw
  readonly draft: Draft
  readonly onChange: (draft: Draft) => void
  readonly onDone: (isSaved: boolean) => void
  /** More fields, shown above the value. */
  readonly children?: ComponentChildren
}

interface Conflict {
  readonly theirs: Entry | null
  readonly mine: Uint8Array
}

export function Editor(props: EditorProps) {
  const { session, raw, draft, onChange, onDone, children } = props
  const { base, as, text, message } = draft
  const [conflict, setConflict] = useState<Conflict | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  const [{ CodeEditor }, setModule] = useState<Partial<typeof import('./code-editor.tsx')>>({})
  useEffect(() => {
    import('./code-editor.tsx').then(setModule, (thrown) => setError(describeError(thrown)))
  }, [])
  const save = async (expected: Entry | null) => {
    setBusy(true)
    setError(null)
    try {
      const mine = parse(text, as, base?.value ?? new Uint8Array(0))
      const result = await writeKey(session, { key: raw, expected, value: mine, message }, 'Saved')
      if (result.succeeded) onDone(true)
      else setConflict({ theirs: result.current, mine })
    } catch (thrown) {
      setError(describeError(thrown))
    }
    setBusy(false)
  }
  if (conflict !== null)
    return (
      <ConflictView
        {...conflict}
        base={base}
        isBusy={isBusy}
        error={error}
        onSave={() => save(conflict.theirs)}
        onDiscard={() => onDone(false)}
        onBack={() => setConflict(null)}
      />
    )
  return (
    <form
      class="editor stack"
      // A successful save discards the draft, including anything that was typed in the meantime.
      inert={isBusy}
      onSubmit={(event) => {
        event.preventDefault()
        void save(base)
      }}
    >
      {children}
      {CodeEditor === undefined ? (
        <p class="loading">Loading…</p>
      ) : (
        <CodeEditor
          text={text}
          as={as}
          takesFocus={base !== null}
          onChange={(written) => onChange({ ...draft, text: written })}
        />
      )}
      <label>
        Change message (optional)
        <input
          value={message}
          placeholder="Why are you making this change?"
          onInput={(event) => onChange({ ...draft, message: event.currentTarget.value })}
        />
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
  readonly base: Entry | null
  readonly isBusy: boolean
  readonly error: string | null
  readonly onSave: () => void
  readonly onDiscard: () => void
  readonly onBack: () => void
}

function ConflictView(props: ConflictProps) {
  const { theirs, mine, base, isBusy, error, onSave, onDiscard, onBack } = props
  const deleted = base?.lease
    ? 'It was deleted, or its lease ended. If you recreate it, it will have no lease and will not expire.'
    : 'Another client deleted it.'
  return (
    <div class="conflict stack" inert={isBusy}>
      <Failure>
        Not saved:{' '}
        {base === null ? 'this key already exists' : 'the key changed while you were editing'}.
      </Failure>
      <p>
        {theirs === null
          ? deleted
          : `It was last written at revision ${theirs.revision}. Saving your value would make these changes:`}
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
