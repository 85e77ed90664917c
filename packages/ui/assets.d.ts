/** The pages at `/ui` and `/docs` and the files that they load, keyed by path. */
export const assets: Readonly<Record<string, { readonly type: string; readonly body: string }>>
