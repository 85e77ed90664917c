/** A CodeMirror editor with highlighting and inline validation. It is loaded on first use. */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { json, jsonParseLinter } from '@codemirror/lang-json'
import { yaml } from '@codemirror/lang-yaml'
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { linter } from '@codemirror/lint'
import { EditorState } from '@codemirror/state'
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view'
import { tags } from '@lezer/highlight'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { parseDocument } from 'yaml'
import { type Format, MAX_YAML_CHARS } from './value.ts'

const COLORS = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--accent)' },
  { tag: tags.string, color: 'var(--good)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--warning)' },
  { tag: tags.comment, color: 'var(--faint)' },
])

const THEME = EditorView.theme({
  '&': { height: '45vh', border: '1px solid var(--edge)', background: 'var(--surface)' },
  '&.cm-editor.cm-focused': { outline: '2px solid var(--accent)' },
  '.cm-scroller': { fontFamily: 'var(--mono)' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-gutters': { color: 'var(--faint)', background: 'var(--subtle)', border: 'none' },
  '.cm-tooltip': { background: 'var(--surface)', borderColor: 'var(--edge)' },
})

const yamlLinter = linter(({ state: { doc } }) => {
  if (doc.length > MAX_YAML_CHARS) return []
  // The check for duplicate keys takes quadratic time, so it runs only when the value is saved.
  return parseDocument(doc.toString(), { uniqueKeys: false, prettyErrors: false }).errors.map(
    ({ pos: [from, to], message }) => ({
      from: Math.min(from, doc.length),
      to: Math.min(to, doc.length),
      severity: 'error',
      message,
    }),
  )
})

const LANGUAGES = {
  json: [json(), linter(jsonParseLinter())],
  yaml: [yaml(), yamlLinter],
  text: [],
  hex: [],
}

export interface CodeEditorProps {
  /** The initial text. It is read again only when the format changes. */
  readonly text: string
  readonly as: Format
  readonly onChange: (text: string) => void
}

export function CodeEditor(props: CodeEditorProps) {
  const { text, as } = props
  const host = useRef<HTMLDivElement>(null)
  const latest = useRef(props)
  latest.current = props
  useLayoutEffect(() => {
    if (host.current === null) return undefined
    // In a shadow root, CodeMirror uses constructed stylesheets, which the CSP allows.
    const root = host.current.shadowRoot ?? host.current.attachShadow({ mode: 'open' })
    // By default, CodeMirror would convert every line ending to LF.
    const lineBreak = text.includes('\r\n') && !/(?<!\r)\n/.test(text) ? '\r\n' : '\n'
    const extensions = [
      EditorState.lineSeparator.of(lineBreak),
      EditorView.clipboardInputFilter.of((pasted) => pasted.replace(/\r?\n/g, lineBreak)),
      EditorView.contentAttributes.of({ 'aria-label': `Value as ${as}`, tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) latest.current.onChange(state.sliceDoc())
      }),
      EditorView.lineWrapping,
      // Tab is not bound, so it moves the focus.
      keymap.of([...defaultKeymap, ...historyKeymap]),
      history(),
      lineNumbers(),
      highlightSpecialChars(),
      syntaxHighlighting(COLORS),
      THEME,
      LANGUAGES[as],
    ]
    const view = new EditorView({ doc: text, extensions, root, parent: root })
    return () => view.destroy()
  }, [as])
  return <div ref={host} />
}
