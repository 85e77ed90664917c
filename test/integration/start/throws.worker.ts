/** A Worker that can be bundled, but that workerd cannot start. */
export { default, QuorateMember } from '../workerd/stub.worker.ts'

throw new Error('this Worker does not start')
