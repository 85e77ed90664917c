/**
 * Decodes protobuf messages with a descriptor set from protoc. It uses reflection because the page
 * is not allowed to generate code at runtime. This module is loaded on first use.
 */
import { createFileRegistry, fromBinary, toJsonString } from '@bufbuild/protobuf'
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { indentJson } from '@quorate/client/internal'

export interface Descriptors {
  /** The full names of all message types, sorted. */
  readonly types: readonly string[]
  /** Returns the value as JSON. Throws if it is not a message of this type. */
  show(type: string, value: Uint8Array): string
}

/** Throws if the file is not a descriptor set or is missing imported files. */
export function readDescriptors(file: Uint8Array): Descriptors {
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, file))
  const messages = [...registry].filter(({ kind }) => kind === 'message')
  return {
    types: messages.map(({ typeName }) => typeName).sort(),
    show: (type, value) => {
      const schema = registry.getMessage(type)
      if (schema === undefined) throw new Error(`Unknown message type ${type}.`)
      const json = toJsonString(schema, fromBinary(schema, value), { registry })
      return indentJson(json) ?? json
    },
  }
}
