/**
 * Configures protobufjs not to use Node's Buffer, which it prefers if available. The Buffer of
 * Workers' Node.js compatibility mishandles strings of 40 or more characters (`utf8Write` throws
 * without a length). Generated code imports this module.
 */
import protobuf from 'protobufjs/minimal.js'

const { util } = protobuf as unknown as { util: { Buffer: unknown } }
util.Buffer = null
protobuf.Writer.create = () => new protobuf.Writer()
const readerOf = (bytes: Uint8Array): protobuf.Reader => new protobuf.Reader(bytes)
protobuf.Reader.create = readerOf as typeof protobuf.Reader.create

// protobufjs writes a lone surrogate as invalid UTF-8, and throws when it reads that. One caller's
// string would make a whole batch of calls or responses unreadable.
const { string } = protobuf.Writer.prototype
protobuf.Writer.prototype.string = function (text) {
  return string.call(this, text.toWellFormed())
}

export { Reader, roots, Writer } from 'protobufjs/minimal.js'
export default protobuf
