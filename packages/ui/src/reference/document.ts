/**
 * Types and helpers for the parts of `/openapi.json` that this page and docs/reference/http.md use.
 */

export interface Schema {
  readonly $ref?: string
  readonly type?: string
  readonly description?: string
  readonly enum?: readonly string[]
  readonly format?: string
  readonly contentEncoding?: string
  readonly items?: Schema
  readonly properties?: Readonly<Record<string, Schema>>
}

export interface Body {
  readonly content: {
    readonly 'application/json': { readonly schema: Schema; readonly example?: unknown }
  }
}

export interface Operation {
  readonly operationId: string
  readonly tags: readonly string[]
  readonly summary: string
  readonly description?: string
  readonly parameters?: readonly { readonly name: string; readonly schema: { default: string } }[]
  readonly requestBody: Body
  readonly responses: { readonly 200: Body }
}

export interface OpenAPI {
  readonly info: { readonly version: string; readonly description: string }
  readonly tags: readonly { readonly name: string; readonly description: string }[]
  readonly paths: Readonly<Record<string, { readonly post: Operation }>>
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> }
}

export interface Call {
  readonly id: string
  readonly path: string
  readonly tag: string
  readonly summary: string
  readonly description: string | undefined
  readonly request: Schema
  readonly response: Schema
  readonly example: unknown
}

export function listCalls({ paths }: OpenAPI): readonly Call[] {
  return Object.entries(paths).map(([path, { post }]) => {
    const request = post.requestBody.content['application/json']
    return {
      id: post.operationId,
      // The page sends requests to this path, so each parameter gets its default value.
      path: (post.parameters ?? []).reduce(
        (text, { name, schema }) => text.replace(`{${name}}`, schema.default),
        path,
      ),
      tag: post.tags[0] ?? '',
      summary: post.summary,
      description: post.description,
      request: request.schema,
      response: post.responses[200].content['application/json'].schema,
      example: request.example ?? {},
    }
  })
}

/** Returns the name of the message that a schema refers to, or an empty string. */
export function messageName({ $ref = '' }: Schema): string {
  return $ref.slice($ref.lastIndexOf('/') + 1)
}

/** Follows a schema's `$ref`, if it has one. */
export function resolveSchema(schema: Schema, { components }: OpenAPI): Schema {
  return components.schemas[messageName(schema)] ?? schema
}

/** Returns the path and decoded text of each base64 field in a message that contains text. */
export function decodedFields(
  value: unknown,
  schema: Schema,
  document: OpenAPI,
): [string, string][] {
  const { items, properties = {}, contentEncoding } = resolveSchema(schema, document)
  if (Array.isArray(value) && items !== undefined)
    return value.flatMap((item, i) => withPrefix(`[${i}]`, decodedFields(item, items, document)))
  if (typeof value === 'string') {
    const text = contentEncoding === 'base64' ? decodeBase64(value) : null
    return text === null ? [] : [['', text]]
  }
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, field]) => {
    const property = properties[name]
    return property === undefined
      ? []
      : withPrefix(`.${name}`, decodedFields(field, property, document))
  })
}

function withPrefix(step: string, found: [string, string][]): [string, string][] {
  return found.map(([path, text]) => [step + path, text])
}

function decodeBase64(base64: string): string | null {
  try {
    const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: false }).decode(bytes)
    return /\p{Cc}/u.test(text) ? null : text
  } catch {
    return null
  }
}

export function encodeBase64(text: string): string {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)))
}
