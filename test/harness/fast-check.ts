/** fast-check with the run's seed. Tests import it from here; the linter enforces that. */
// biome-ignore lint/style/noRestrictedImports: this is the one place that may import it
import fc from 'fast-check'
import { SEED } from './seed.ts'

fc.configureGlobal({ seed: SEED })

export default fc
