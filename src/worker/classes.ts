/** The `quorate` module. */
export { QuorateBinding, QuorateMember } from './index.ts'
