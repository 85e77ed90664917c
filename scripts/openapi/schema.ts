/** The parts of the OpenAPI document that docs/reference/http.md is rendered from. */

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
  readonly tags: readonly string[]
  readonly summary: string
  readonly description?: string
  readonly requestBody: Body
  readonly responses: { readonly 200: Body }
}

export interface Document {
  readonly tags: readonly { readonly name: string; readonly description: string }[]
  readonly paths: Readonly<Record<string, { readonly post: Operation }>>
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> }
}

/** Returns the name of the message that a schema refers to, or an empty string. */
export function messageName({ $ref = '' }: Schema): string {
  return $ref.slice($ref.lastIndexOf('/') + 1)
}
