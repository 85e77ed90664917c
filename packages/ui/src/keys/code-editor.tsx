/** A CodeMirror editor with highlighting and inline validation. It is loaded on first use. */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { json, jsonParseLinter } from '@codemirror/lang-json'
import { yaml } from '@codemirror/lang-yaml'
import { HighlightStyle, syntaxHighlighting, syntaxTree } from '@codemirror/language'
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

const MIN_HEIGHT = 'var(--editor-height, 180px)'
const THEME = EditorView.theme({
  '&': {
    maxHeight: '60vh',
    overflow: 'hidden',
    border: '1px solid var(--edge)',
    borderRadius: 'var(--radius)',
    background: 'var(--surface)',
  },
  '&.cm-editor.cm-focused': { outline: '2px solid var(--accent)', outlineOffset: '-1px' },
  '.cm-scroller': { font: 'var(--text-mono) / 1.6 var(--mono)', overflow: 'auto' },
  '.cm-content': { minHeight: MIN_HEIGHT, padding: '10px 0', caretColor: 'var(--text)' },
  '.cm-lineNumbers .cm-gutterElement': { padding: '0 8px 0 12px' },
  '.cm-gutters': {
    minHeight: MIN_HEIGHT,
    color: 'var(--faint)',
    background: 'var(--subtle)',
    border: 'none',
  },
  '.cm-tooltip': { background: 'var(--surface)', borderColor: 'var(--edge)' },
})

const MAX_MARKED_ERRORS = 20

const yamlLinter = linter(({ state: { doc } }) => {
  if (doc.length > MAX_YAML_CHARS) return []
  // The check for duplicate keys takes quadratic time, so it runs only when the value is saved.
  const { errors } = parseDocument(doc.toString(), { uniqueKeys: false, prettyErrors: false })
  return errors.slice(0, MAX_MARKED_ERRORS).map(({ pos: [from, to], message }) => ({
    from: Math.min(from, doc.length),
    to: Math.min(to, doc.length),
    severity: 'error',
    message,
  }))
})

/** `JSON.parse` does not always report a position. The syntax tree then provides it. */
const jsonLinter = linter((view) =>
  jsonParseLinter()(view).map((problem) => {
    if (problem.from > 0) return problem
    const node = syntaxTree(view.state).cursor()
    while (node.next()) if (node.type.isError) return { ...problem, from: node.from, to: node.to }
    return problem
  }),
)

/**
 * When typing replaces highlighted text, Chromium copies its color into a style attribute, which
 * violates the CSP. This makes the replacement in place of the browser.
 */
const typeOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    const { state } = view
    if (inputType !== 'insertText' || data === null || state.selection.main.empty) return false
    const replacement = state.replaceSelection(data.replace(/\r?\n/g, state.lineBreak))
    view.dispatch(replacement, { userEvent: 'input.type', scrollIntoView: true })
    return true
  },
})

const LANGUAGES = {
  json: [json(), jsonLinter],
  yaml: [yaml(), yamlLinter],
  text: [],
  hex: [],
}

export interface CodeEditorProps {
  /** The initial text. It is read again only when the format changes. */
  readonly text: string
  readonly as: Format
  /** The accessible name. */
  readonly label?: string
  readonly takesFocus: boolean
  readonly onChange: (text: string) => void
}

export function CodeEditor(props: CodeEditorProps) {
  const { text, as, label = `Value as ${as}` } = props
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
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) latest.current.onChange(state.sliceDoc())
      }),
      EditorView.lineWrapping,
      // Tab is not bound, so it moves the focus.
      keymap.of([...defaultKeymap, ...historyKeymap]),
      typeOverSelection,
      history(),
      lineNumbers(),
      highlightSpecialChars(),
      syntaxHighlighting(COLORS),
      THEME,
      LANGUAGES[as],
    ]
    const view = new EditorView({ doc: text, extensions, root, parent: root })
    if (props.takesFocus) view.focus()
    return () => view.destroy()
  }, [as])
  return <div ref={host} />
}
