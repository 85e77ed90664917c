/**
 * Stops protobufjs from using Node's Buffer, which it does by default if Buffer is available. In
 * Workers' Node.js compatibility layer, Buffer mishandles strings of 40 or more characters
 * (`utf8Write` throws if no length is passed). The generated code imports protobufjs through this
 * module.
 */
import protobuf from 'protobufjs/minimal.js'

const { util } = protobuf as unknown as { util: { Buffer: unknown } }
util.Buffer = null
protobuf.Writer.create = () => new protobuf.Writer()
const readerOf = (bytes: Uint8Array): protobuf.Reader => new protobuf.Reader(bytes)
protobuf.Reader.create = readerOf as typeof protobuf.Reader.create

// Replace lone surrogates before writing. protobufjs would encode them as invalid UTF-8 and then
// throw when decoding. A bad string from a single caller could make a whole batch of calls or
// responses unreadable.
const { string } = protobuf.Writer.prototype
protobuf.Writer.prototype.string = function (text) {
  return string.call(this, text.toWellFormed())
}

export { Reader, roots, Writer } from 'protobufjs/minimal.js'
export default protobuf
