/** Compiles only if the declarations of `quorate` match its sources. */
import type * as declared from 'quorate'
import type * as sources from '../src/worker/classes.ts'

export const same = (actual: typeof sources): typeof declared => actual
