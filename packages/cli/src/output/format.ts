/** The values of `--write-out`. `simple` is for people, and the others are for scripts. */
export const FORMATS = ['simple', 'json', 'jsonl', 'fields', 'table'] as const
export type Format = (typeof FORMATS)[number]
