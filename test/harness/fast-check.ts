/**
 * Exports fast-check, configured with the run's seed. The linter requires tests to import it from
 * here.
 */
// biome-ignore lint/style/noRestrictedImports: this is the one place that may import it
import fc from 'fast-check'
import { SEED } from './seed.ts'

fc.configureGlobal({ seed: SEED })

export default fc
