import { describe, expect, it } from 'vitest'
import {
  Auth,
  type AuthOp,
  AuthResult,
  authResultToError,
  type Permission,
  readAuthRows,
} from '../../src/auth/index.ts'
import { AUTH_TABLES } from '../../src/auth/rows.ts'
import { MAX_TOKENS, TOKEN_SWEEP_BATCH } from '../../src/limits.ts'
import type { WriteRequest } from '../../src/mvcc/index.ts'
import {
  authRevision,
  following,
  type LogIndex,
  logIndex,
  type RequestId,
} from '../../src/types.ts'
import { bytes } from '../harness/encoding.ts'
import fc from '../harness/fast-check.ts'
import { NodeSql } from '../harness/node-sql.ts'
import { rounds } from '../harness/seed.ts'
import { grant, put } from '../mvcc/requests.ts'
import { catchEtcdError, finish, NOW, requestIdOf, TestDb } from '../mvcc/test-db.ts'

const RUNS = rounds(60, 600)
const TTL = 300_000

const add = (name: string): AuthOp => ({
  kind: 'userAdd',
  name,
  password: bytes('hash'),
  noPassword: false,
})
const addRole = (role: string): AuthOp => ({ kind: 'roleAdd', role })
const grantRole = (name: string, role: string): AuthOp => ({ kind: 'userGrantRole', name, role })
const revokeRole = (name: string, role: string): AuthOp => ({ kind: 'userRevokeRole', name, role })
const grantPermission = (role: string, key: string, rangeEnd = '', type = 2): AuthOp => ({
  kind: 'roleGrantPermission',
  role,
  permission: { type, key: bytes(key), rangeEnd: bytes(rangeEnd) },
})
const revokePermission = (role: string, key: string, rangeEnd = ''): AuthOp => ({
  kind: 'roleRevokePermission',
  role,
  key: bytes(key),
  rangeEnd: bytes(rangeEnd),
})
const login = (name: string, checked: number, now = 0): AuthOp => ({
  kind: 'authenticate',
  name,
  checked: authRevision(checked),
  secret: 'secret',
  now,
  expires: now + TTL,
})
const ENABLED: readonly AuthOp[] = [
  add('root'),
  addRole('root'),
  grantRole('root', 'root'),
  { kind: 'enable' },
]

class Fixture {
  readonly sql = new NodeSql()
  auth: Auth
  index = logIndex(0)

  constructor(ops: readonly AuthOp[] = []) {
    for (const table of AUTH_TABLES) this.sql.run(table)
    this.auth = new Auth(this.sql)
    for (const op of ops) expect(this.do(op)).toBe('')
  }

  next(): LogIndex {
    this.index = following(this.index)
    return this.index
  }

  do(op: AuthOp): string {
    return authResultToError(this.auth.apply(op, this.next()))?.message ?? ''
  }
}

describe('unknown user names', () => {
  it('are not cached, however many are looked up', () => {
    const { auth } = new Fixture([...ENABLED, add('ann')])
    for (const name of ['root', 'ann']) expect(auth.user(name)?.name).toBe(name)
    expect(auth.cached).toBe(2)
    for (let i = 0; i < 10_000; i++) expect(auth.user(`${i}`.padStart(1000, 'n'))).toBeNull()
    expect(auth.cached).toBe(2)
  })
})

describe('users and roles', () => {
  it.each<[string, readonly AuthOp[], AuthOp, string]>([
    ['adding a user with an empty name', [], add(''), 'etcdserver: user name is empty'],
    ['adding a user twice', [add('a')], add('a'), 'etcdserver: user name already exists'],
    [
      'adding a user with an invalid hash',
      [],
      { kind: 'userAdd', name: 'a', password: null, noPassword: false },
      'auth: authentication failed, password was given for no password user',
    ],
    [
      'adding a user without a password',
      [],
      { kind: 'userAdd', name: 'a', password: null, noPassword: true },
      '',
    ],
    [
      'deleting an unknown user',
      [],
      { kind: 'userDelete', name: 'a' },
      'etcdserver: user name not found',
    ],
    [
      'changing the password of an unknown user',
      [],
      { kind: 'userChangePassword', name: 'a', password: bytes('') },
      'etcdserver: user name not found',
    ],
    ['adding a role with an empty name', [], addRole(''), 'etcdserver: role name is empty'],
    ['adding a role twice', [addRole('r')], addRole('r'), 'etcdserver: role name already exists'],
    [
      'deleting an unknown role',
      [],
      { kind: 'roleDelete', role: 'r' },
      'etcdserver: role name not found',
    ],
    [
      'granting a role to an unknown user',
      [addRole('r')],
      grantRole('a', 'r'),
      'etcdserver: user name not found',
    ],
    [
      'granting an unknown role',
      [add('a')],
      grantRole('a', 'r'),
      'etcdserver: role name not found',
    ],
    ['granting the root role before it exists', [add('a')], grantRole('a', 'root'), ''],
    [
      'granting a role twice',
      [add('a'), addRole('r'), grantRole('a', 'r')],
      grantRole('a', 'r'),
      '',
    ],
    [
      'revoking a role from an unknown user',
      [],
      revokeRole('a', 'r'),
      'etcdserver: user name not found',
    ],
    [
      'revoking a role that was not granted',
      [add('a')],
      revokeRole('a', 'r'),
      'etcdserver: role is not granted to the user',
    ],
    [
      'granting a missing permission',
      [addRole('r')],
      { kind: 'roleGrantPermission', role: 'r', permission: null },
      'etcdserver: permission not given',
    ],
    [
      'granting a permission on an empty key',
      [addRole('r')],
      grantPermission('r', ''),
      'etcdserver: invalid auth management',
    ],
    [
      'granting a permission on an inverted range',
      [addRole('r')],
      grantPermission('r', 'b', 'a'),
      'etcdserver: invalid auth management',
    ],
    [
      'granting a permission to an unknown role',
      [],
      grantPermission('r', 'a'),
      'etcdserver: role name not found',
    ],
    [
      'revoking a permission from an unknown role',
      [],
      revokePermission('r', 'a'),
      'etcdserver: role name not found',
    ],
    [
      'revoking a permission with a different range',
      [addRole('r'), grantPermission('r', 'a', 'b')],
      revokePermission('r', 'a'),
      'etcdserver: permission is not granted to the role',
    ],
    [
      'enabling auth without a root user',
      [],
      { kind: 'enable' },
      'etcdserver: root user does not exist',
    ],
    [
      'enabling auth while root lacks the root role',
      [add('root')],
      { kind: 'enable' },
      'etcdserver: root user does not have root role',
    ],
    ['enabling auth twice', ENABLED, { kind: 'enable' }, ''],
    [
      'deleting the root user',
      ENABLED,
      { kind: 'userDelete', name: 'root' },
      'etcdserver: invalid auth management',
    ],
    [
      'deleting the root role',
      ENABLED,
      { kind: 'roleDelete', role: 'root' },
      'etcdserver: invalid auth management',
    ],
    [
      'revoking the root role from root',
      ENABLED,
      revokeRole('root', 'root'),
      'etcdserver: invalid auth management',
    ],
    [
      'deleting the root user with auth disabled',
      [...ENABLED, { kind: 'disable' }],
      { kind: 'userDelete', name: 'root' },
      '',
    ],
    [
      'logging in with auth disabled',
      [add('a')],
      login('a', 2),
      'etcdserver: authentication is not enabled',
    ],
  ])('%s', (_, before, op, want) => {
    expect(new Fixture(before).do(op)).toBe(want)
  })

  it('the auth revision starts at 1 and increases with every change except no-ops and enabling auth', () => {
    const f = new Fixture()
    const revisions = [f.auth.revision]
    const steps = [
      ...ENABLED,
      add('a'),
      addRole('r'),
      grantRole('a', 'r'),
      grantRole('a', 'r'),
      grantPermission('r', 'k'),
      grantPermission('r', 'k'),
    ]
    for (const op of [
      ...steps,
      revokePermission('r', 'k'),
      revokeRole('a', 'r'),
      { kind: 'disable' },
      { kind: 'disable' },
    ] as AuthOp[]) {
      f.do(op)
      revisions.push(f.auth.revision)
    }
    expect(revisions).toEqual([1, 2, 3, 4, 4, 5, 6, 7, 7, 8, 9, 10, 11, 12, 12])
  })

  it('a set of keys is permitted if every key is, and the check reads only a few of them', () => {
    const textOf = (maxLength: number) =>
      fc.string({ unit: fc.constantFrom(...'abc'), minLength: 1, maxLength })
    const key = textOf(2)
    const someKeys = fc.uniqueArray(textOf(5), { minLength: 1 })
    const outcomes = new Set<AuthResult>()
    fc.assert(
      fc.property(fc.array(fc.tuple(key, key)), someKeys, (ranges, keys) => {
        const grants = ranges
          .filter(([from, to]) => from < to)
          .map((range) => grantPermission('r', ...range))
        const { auth } = new Fixture([
          ...ENABLED.slice(0, -1),
          ...[
            add('ann'),
            addRole('r'),
            grantRole('ann', 'r'),
            ...grants,
            { kind: 'enable' } as const,
          ],
        ])
        const identity = { user: 'ann', revision: auth.revision }
        const sorted = keys.toSorted().map(bytes)
        let lookups = 0
        const next = (from: Uint8Array, maxBytes: number) => {
          lookups++
          return sorted.find((one) => Buffer.compare(one, from) >= 0)?.subarray(0, maxBytes) ?? null
        }
        const each = sorted.map((one) => auth.checkRange(identity, one, bytes(''), 'write'))
        const result = auth.checkKeys(identity, next, 'write')
        expect(result).toBe(each.find((one) => one !== AuthResult.Ok) ?? AuthResult.Ok)
        expect(lookups).toBeLessThanOrEqual(grants.length + 1)
        outcomes.add(result)
      }),
      { numRuns: RUNS },
    )
    expect(outcomes.size).toBe(2)
  })

  it('deleting a role revokes it from all users', () => {
    const f = new Fixture([
      add('a'),
      add('b'),
      addRole('r'),
      addRole('s'),
      grantRole('a', 's'),
      grantRole('a', 'r'),
      grantRole('b', 's'),
    ])
    expect(f.auth.user('a')?.roles).toEqual(['r', 's'])
    f.do({ kind: 'roleDelete', role: 's' })
    expect(f.auth.user('a')?.roles).toEqual(['r'])
    expect(f.auth.user('b')?.roles).toEqual([])
    expect(f.auth.roles()).toEqual(['r'])
  })

  it('names are sorted by their bytes', () => {
    const names = ['b', 'a', '\u{1f600}', '\uffff', 'ä', '\ufeffx']
    const f = new Fixture(names.map(add))
    expect(f.auth.users()).toEqual(['a', 'b', 'ä', '\ufeffx', '\uffff', '\u{1f600}'])
  })

  it('a grant replaces the permission on the same range, and the root role always permits everything', () => {
    const f = new Fixture([
      addRole('r'),
      grantPermission('r', 'b', '', 0),
      grantPermission('r', 'a', 'c', 1),
      grantPermission('r', 'b', '', 2),
      addRole('root'),
    ])
    const summarize = (all: readonly Permission[] | null) =>
      all?.map((p) => [p.type, String.fromCharCode(...p.key), String.fromCharCode(...p.rangeEnd)])
    expect(summarize(f.auth.role('r'))).toEqual([
      [1, 'a', 'c'],
      [2, 'b', ''],
    ])
    expect(summarize(f.auth.role('root'))).toEqual([[2, '', '\0']])
    expect(f.auth.role('none')).toBe(null)
  })
})

describe('tokens', () => {
  it('become invalid when they expire or their user is recreated', () => {
    const f = new Fixture([...ENABLED, add('a')])
    f.do(login('a', f.auth.revision, 1000))
    const token = `secret.${f.index}`
    expect(f.auth.token(token, 1000 + TTL - 1)).toEqual({
      user: 'a',
      index: f.index,
      expires: 1000 + TTL,
    })
    expect(f.auth.token(token, 1000 + TTL)).toBe(null)
    for (const wrong of [
      `secreT.${f.index}`,
      `secre.${f.index}`,
      `secretx.${f.index}`,
      `secret.${f.index - 1}`,
      `.${f.index}`,
    ])
      expect(f.auth.token(wrong, 1000)).toBe(null)
    f.do({ kind: 'userDelete', name: 'a' })
    expect(f.auth.token(token, 1000)).toBe(null)
    f.do(add('a'))
    expect(f.auth.token(token, 1000)).toBe(null)
  })

  it('are only issued if the password was checked at the current revision', () => {
    const f = new Fixture([...ENABLED, add('a')])
    expect(f.auth.apply(login('a', f.auth.revision - 1), logIndex(100))).toBe(AuthResult.StaleCheck)
    expect(f.auth.apply(login('b', f.auth.revision), logIndex(101))).toBe(AuthResult.AuthFailed)
  })

  it('are capped by evicting a bounded number of those that expire first', () => {
    const f = new Fixture([...ENABLED, add('a')])
    const first = f.index + 1
    for (let i = 0; i < MAX_TOKENS + 1; i++) f.do(login('a', f.auth.revision, i))
    const count = () => readAuthRows(f.sql).filter((row) => row.kind === 3).length
    expect(count()).toBe(MAX_TOKENS + 1 - TOKEN_SWEEP_BATCH)
    expect(f.auth.token(`secret.${first}`, 100)).toBe(null)
    expect(f.auth.token(`secret.${first + TOKEN_SWEEP_BATCH}`, 100)).not.toBe(null)
  })

  it('are evicted from the user with the most, so repeated logins do not affect other users', {
    tags: 'slow',
  }, () => {
    const f = new Fixture([...ENABLED, add('ann'), add('low'), add('mid')])
    const logIn = (name: string, now: number): string => {
      f.do(login(name, f.auth.revision, now))
      return `secret.${f.index}`
    }
    const otherTokens = ['root', 'ann'].map((name) => logIn(name, 0))
    const mids = Array.from({ length: 100 }, (_, i) => logIn('mid', i))
    for (let i = 0; i < MAX_TOKENS + 2 * TOKEN_SWEEP_BATCH; i++) logIn('low', 1000 + i)
    const last = logIn('low', 20_000)
    const countValid = (tokens: readonly string[]) =>
      tokens.filter((token) => f.auth.token(token, 20_001) !== null).length
    expect([countValid(otherTokens), countValid(mids), countValid([last])]).toEqual([2, 100, 1])
    const count = () => readAuthRows(f.sql).filter((row) => row.kind === 3).length
    expect(count()).toBeGreaterThan(MAX_TOKENS - TOKEN_SWEEP_BATCH)
    expect(count()).toBeLessThanOrEqual(MAX_TOKENS)
    expect(readAuthRows(f.sql).filter((row) => row.kind === 4)).toHaveLength(count())
  })

  it('are evicted in order of expiry if all users have equally many', () => {
    const names = Array.from({ length: 10 }, (_, i) => `u${i}`)
    const f = new Fixture([...ENABLED, ...names.map(add)])
    const tokens: string[] = []
    for (let i = 0; i < MAX_TOKENS + 1; i++) {
      f.do(login(names[i % 10] as string, f.auth.revision, i))
      tokens.push(`secret.${f.index}`)
    }
    const evicted = tokens.flatMap((token, i) => (f.auth.token(token, 20_000) === null ? [i] : []))
    expect(evicted).toEqual(Array.from({ length: TOKEN_SWEEP_BATCH }, (_, i) => i))
  })
})

/** A random auth operation. */
const op: fc.Arbitrary<AuthOp> = fc.oneof(
  fc.constantFrom(
    ...ENABLED,
    { kind: 'disable' } as AuthOp,
    add('a'),
    add('b'),
    addRole('r'),
    addRole('s'),
  ),
  fc
    .tuple(fc.constantFrom('a', 'b'), fc.constantFrom('r', 's'))
    .map(([name, role]) => grantRole(name, role)),
  fc
    .tuple(fc.constantFrom('a', 'b'), fc.constantFrom('r', 's'))
    .map(([name, role]) => revokeRole(name, role)),
  fc
    .tuple(fc.constantFrom('r', 's'), fc.constantFrom('a', 'b'), fc.constantFrom('', 'c'))
    .map(([r, k, e]) => grantPermission(r, k, e)),
  fc.constantFrom(
    { kind: 'roleDelete', role: 'r' } as AuthOp,
    { kind: 'userDelete', name: 'a' } as AuthOp,
  ),
  fc
    .tuple(fc.constantFrom('root', 'a'), fc.integer({ min: 1, max: 20 }), fc.nat(5e5))
    .map(([n, r, t]) => login(n, r, t)),
  fc
    .tuple(fc.integer({ min: 1, max: 40 }), fc.nat(5e5))
    .map(
      ([index, now]): AuthOp => ({ kind: 'use', index: logIndex(index), now, expires: now + TTL }),
    ),
  fc.constant<AuthOp>({ kind: 'bootstrap', password: bytes('hash') }),
)
const request: fc.Arbitrary<WriteRequest> = fc.oneof(
  { weight: 4, arbitrary: op.map((o): WriteRequest => ({ kind: 'auth', op: o })) },
  { weight: 1, arbitrary: fc.constantFrom<WriteRequest>(put('a', '1'), put('b', '2'), grant(7n)) },
)

function entries(requests: readonly WriteRequest[]): { request: WriteRequest; id: RequestId }[] {
  return requests.map((r, i) => ({ request: r, id: requestIdOf(i + 1) }))
}

describe('members that apply the same entries', () => {
  it('have the same auth state, regardless of batching and restarts', { tags: 'slow' }, () => {
    let tokens = 0
    fc.assert(
      fc.property(
        fc.array(request, { minLength: 5, maxLength: 60 }),
        fc.integer({ min: 2, max: 9 }),
        (requests, size) => {
          const all: WriteRequest[] = [
            { kind: 'auth', op: { kind: 'bootstrap', password: bytes('h') } },
            { kind: 'auth', op: login('root', 2) },
            ...requests,
          ]
          const [one, other] = [new TestDb(), new TestDb()]
          other.betweenTurns = () => other.crash()
          const outcomes = [one.applyAll(entries(all), 1), other.applyAll(entries(all), size)]
          const shape = (o: (typeof outcomes)[0][0]) => [o?.revision, o?.error?.message, o?.token]
          expect(outcomes[1]?.map(shape)).toEqual(outcomes[0]?.map(shape))
          expect(readAuthRows(other.sql)).toEqual(readAuthRows(one.sql))
          expect(other.store.auth.revision).toBe(one.store.auth.revision)
          tokens += readAuthRows(one.sql).filter((row) => row.kind === 3).length
        },
      ),
      { numRuns: RUNS },
    )
    expect(tokens).toBeGreaterThan(RUNS / 5)
  })

  it('do not let auth changes affect the key revision or the hash', () => {
    const [one, other] = [new TestDb(), new TestDb()]
    for (const r of [one, other]) r.apply(put('a', '1'))
    for (const o of [...ENABLED, add('a')]) one.apply({ kind: 'auth', op: o })
    expect(one.store.revision).toBe(other.store.revision)
    expect(finish(one.store.hashKV(0))).toEqual(finish(other.store.hashKV(0)))
  })

  it('return the same token to a retry, and no result once the token is gone', () => {
    const r = new TestDb()
    for (const o of ENABLED) r.apply({ kind: 'auth', op: o })
    const write: WriteRequest = { kind: 'auth', op: login('root', r.store.auth.revision) }
    const outcome = r.apply(write, 1000, requestIdOf(9))
    expect(outcome.token).toBe(`secret.${r.store.appliedIndex}`)
    const recent = r.store.recent(requestIdOf(9))
    if (recent === null) throw new Error('forgotten')
    const other: WriteRequest = {
      kind: 'auth',
      op: { ...login('root', 1), secret: 'another' } as AuthOp,
    }
    expect(finish(r.store.recover(other, recent)).outcome?.token).toBe(outcome.token)
    r.apply({ kind: 'auth', op: login('root', r.store.auth.revision, 10 * TTL) })
    expect(finish(r.store.recover(other, recent)).outcome).toBe(null)
  })
})

describe('a snapshot', () => {
  /** Transfers a snapshot in chunks of `rows` rows, calling `between` after each. */
  function transfer(
    sender: TestDb,
    receiver: TestDb,
    incremental: boolean,
    rows: number,
    between: () => void,
  ): void {
    const from = incremental
      ? { revision: receiver.store.revision, index: receiver.store.appliedIndex }
      : null
    const state = sender.store.beginExport(from, NOW + 1_000_000)
    receiver.sql.transaction(() => receiver.store.beginImport(new Uint8Array([1]), state.header))
    for (;;) {
      const importing = receiver.store.importing
      if (importing === null) break
      if (importing.clearing) receiver.sql.transaction(() => receiver.store.importSlice(rows))
      else {
        const { data } = state.chunk(importing.cursor, rows, 1_000_000)
        receiver.sql.transaction(() => receiver.store.importChunk(data))
        between()
      }
    }
    state.close()
  }

  it('carries the auth state as of its start, installs it with the last chunk, and changes nothing if aborted', {
    tags: 'slow',
  }, () => {
    fc.assert(
      fc.property(
        fc.array(request, { minLength: 3, maxLength: 40 }),
        fc.array(request, { maxLength: 20 }),
        fc.integer({ min: 1, max: 7 }),
        fc.boolean(),
        (before, later, rows, incremental) => {
          const [sender, receiver] = [new TestDb(), new TestDb()]
          const start = before.slice(0, 2)
          const startEntries = entries(start)
          receiver.applyAll(startEntries, 1)
          if (!incremental) receiver.apply({ kind: 'auth', op: add('stale') })
          sender.applyAll(entries(before), 3)
          const want = readAuthRows(sender.sql)
          const old = readAuthRows(receiver.sql)
          if (incremental) {
            const from = { revision: receiver.store.revision, index: receiver.store.appliedIndex }
            const state = sender.store.beginExport(from, NOW + 1_000_000)
            receiver.sql.transaction(() =>
              receiver.store.beginImport(new Uint8Array([2]), state.header),
            )
            while (!receiver.sql.transaction(() => receiver.store.importSlice(rows)));
            receiver.sql.transaction(() =>
              receiver.store.importChunk(state.chunk(new Uint8Array(0), 2, 10_000).data),
            )
            while (
              receiver.store.importing !== null &&
              !receiver.sql.transaction(() => receiver.store.abortImport(rows))
            );
            if (state.chunk(new Uint8Array(0), 2, 10_000).next !== null)
              expect(readAuthRows(receiver.sql)).toEqual(old)
            state.close()
            if (receiver.store.appliedIndex === sender.store.appliedIndex) return
          }
          let n = 0
          transfer(sender, receiver, incremental, rows, () => {
            const write = later[n++]
            if (write !== undefined) sender.apply(write)
            receiver.crash()
            if (receiver.store.importing !== null) expect(readAuthRows(receiver.sql)).toEqual(old)
          })
          expect(readAuthRows(receiver.sql)).toEqual(want)
          expect([...receiver.sql.query('SELECT count(*) FROM auth_stage')]).toEqual([[0]])
          expect(receiver.store.auth.users()).toEqual(new Auth(receiver.sql).users())
          expect(catchEtcdError(() => receiver.store.auth.enabled)).toBe(
            new Auth(receiver.sql).enabled,
          )
        },
      ),
      { numRuns: RUNS },
    )
  })
})

describe('while auth is disabled', () => {
  it('writes do not touch the auth tables', () => {
    const counts = [false, true].map((used) => {
      const r = new TestDb()
      if (used)
        for (const o of [...ENABLED, { kind: 'disable' } as AuthOp])
          r.apply({ kind: 'auth', op: o })
      r.apply(put('a', '0'))
      r.sql.transaction(() => r.store.flush())
      const statements: string[] = []
      const { query, run } = r.sql
      r.sql.query = function* (sql, ...bindings) {
        statements.push(sql)
        yield* query.call(r.sql, sql, ...bindings)
      }
      r.sql.run = (sql, ...bindings) => {
        statements.push(sql)
        run.call(r.sql, sql, ...bindings)
      }
      for (let i = 0; i < 10; i++)
        r.apply(put('a', String(i)), 1000, requestIdOf(i + 1) as RequestId)
      r.sql.transaction(() => r.store.flush())
      expect(statements.filter((sql) => /\bauth/.test(sql))).toEqual([])
      return statements.length
    })
    expect(counts[0]).toBe(counts[1])
    expect(counts[0]).toBeGreaterThan(1)
  })
})
