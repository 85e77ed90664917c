/** The page at `/ui`, the files that it loads and `/openapi.json`, keyed by path. */
export const assets: Readonly<Record<string, { readonly type: string; readonly body: string }>>
