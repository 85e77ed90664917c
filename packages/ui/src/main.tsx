import { render } from 'preact'
import { App } from './app.tsx'
import { trackInput } from './parts/idle.ts'
import { applyTheme } from './shell/theme.tsx'

applyTheme()
render(<App />, document.body)
trackInput()
