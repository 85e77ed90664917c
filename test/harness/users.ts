/** A standard set of users and roles, created through the JSON API of Quorate or of etcd. */
import type { Api } from './api.ts'
import { b64 } from './encoding.ts'

export const PASSWORDS = { root: 'r', low: 'l', alice: 'a', bob: 'b', all: 'e' } as const
export type User = keyof typeof PASSWORDS

/** A well-formed token that was never issued. */
export const BAD_TOKEN = 'abcdefghijklmnop.3'

/** Logs in and returns the token. */
export async function logIn(api: Api, name: User): Promise<string> {
  return (await api.ok('/v3/auth/authenticate', { name, password: PASSWORDS[name] }))
    .token as string
}

/**
 * Creates the users and enables auth. `low` has no role. `alice` and `bob` may read and write
 * [a, b), read [c, d) and write [w, x). `all` may read and write every key.
 */
export async function enableAuth(api: Api): Promise<void> {
  const setUp: (readonly [path: string, body: object])[] = [
    ...Object.entries(PASSWORDS).map(
      ([name, password]) => ['user/add', { name, password }] as const,
    ),
    ...['root', 'ranges', 'every'].map((name) => ['role/add', { name }] as const),
    [
      'role/grant',
      { name: 'ranges', perm: { permType: 'READWRITE', key: b64('a'), range_end: b64('b') } },
    ],
    [
      'role/grant',
      { name: 'ranges', perm: { permType: 'READ', key: b64('c'), range_end: b64('d') } },
    ],
    [
      'role/grant',
      { name: 'ranges', perm: { permType: 'WRITE', key: b64('w'), range_end: b64('x') } },
    ],
    [
      'role/grant',
      { name: 'every', perm: { permType: 'READWRITE', key: 'AA==', range_end: 'AA==' } },
    ],
    ['user/grant', { user: 'root', role: 'root' }],
    ['user/grant', { user: 'alice', role: 'ranges' }],
    ['user/grant', { user: 'bob', role: 'ranges' }],
    ['user/grant', { user: 'all', role: 'every' }],
    ['enable', {}],
  ]
  for (const [path, body] of setUp) await api.ok(`/v3/auth/${path}`, body)
}
