/** The form for a new key. */
import { FormLink, formFor, usePrefixes } from '../config/prefixes.tsx'
import { Card } from '../parts/layout.tsx'
import { navigate } from '../router.ts'
import type { Session } from '../session.ts'
import { type Draft, useDraft } from './drafts.ts'
import { Editor } from './editor.tsx'
import { FormatChoice } from './format-choice.tsx'
import { Heading } from './heading.tsx'
import { folderOf, type Raw, rawOf, shortName } from './raw.ts'
import { FORMATS } from './value.ts'

export interface NewKeyProps {
  readonly session: Session
  readonly prefix: Raw
}

const BLANK: Draft = { base: null, as: 'text', text: '', message: '' }

export function NewKey({ session, prefix }: NewKeyProps) {
  const [stored, setDraft] = useDraft(session, 'folder', prefix)
  const draft = stored ?? BLANK
  const { name = '', as } = draft
  const key = prefix + rawOf(name)
  const form = formFor(usePrefixes(session, folderOf(prefix)).prefixes ?? [], { key })
  const { hash } = location
  const onDone = (isSaved: boolean) => {
    setDraft(null)
    // The user may have left the form while the key was being saved.
    if (location.hash === hash)
      navigate(isSaved ? { page: 'key', key } : { page: 'keys', prefix }, { replace: true })
  }
  return (
    <>
      <Heading raw={prefix} title="New key" />
      {form && <FormLink to={form} />}
      <Card>
        <Editor session={session} draft={draft} onDone={onDone} raw={key} onChange={setDraft}>
          <label>
            Key
            <span class="prefixed mono">
              {prefix !== '' && <span>{shortName(prefix)}</span>}
              <input
                required
                value={name}
                spellcheck={false}
                autocapitalize="off"
                placeholder={prefix === '' ? 'flags/dark-mode' : 'name'}
                onInput={(event) => setDraft({ ...draft, name: event.currentTarget.value })}
              />
            </span>
          </label>
          <div class="bar">
            <span class="space">Value</span>
            <FormatChoice
              options={FORMATS}
              chosen={as}
              onChoose={(chosen) => setDraft({ ...draft, as: chosen })}
            />
          </div>
        </Editor>
      </Card>
    </>
  )
}
