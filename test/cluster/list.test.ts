// @module-tag slow
import { describe, expect, test } from 'vitest'
import {
  applyListChange,
  type ClusterList,
  checkListChange,
  type InitialMember,
  type ListChange,
  listErrorFromCode,
  NO_CLUSTERS,
} from '../../src/cluster/list.ts'
import {
  decodeList,
  encodeList,
  encodeListChange,
  listChangeFromWire,
} from '../../src/cluster/list-wire.ts'
import { MAX_CLUSTER_LIST_BYTES, MAX_CLUSTERS } from '../../src/limits.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { clusterId } from '../../src/types.ts'

const initialMembers = (...names: string[]): InitialMember[] =>
  names.map((name) => ({ name, region: 'wnam', clientUrl: '' }))
let ids = 0n
const create = (
  name: string,
  members = initialMembers('m1', 'm2', 'm3'),
  id = ++ids,
): ListChange => ({
  kind: 'create',
  restored: false,
  jurisdiction: '',
  name,
  id: clusterId(id),
  initialMembers: members,
})
const remove = (name: string): ListChange => ({ kind: 'remove', name })
const ready = (generation: number): ListChange => ({ kind: 'ready', generation })
const deletionRound = (
  generation: number,
  wiped: string[],
  found: string[] = [],
  attempts = 0,
  next = 0,
): ListChange => ({
  kind: 'deletionRound',
  generation,
  wiped,
  found,
  attempts,
  next,
})

/** Applies the changes in order, round-tripping each through its log encoding. */
function applyChanges(list: ClusterList, ...changes: ListChange[]): ClusterList {
  for (const change of changes) {
    const logged = listChangeFromWire(quorate.member.ClusterChange.decode(encodeListChange(change)))
    expect(listErrorFromCode(checkListChange(list, logged), logged)?.message).toBeUndefined()
    list = decodeList(encodeList(applyListChange(list, logged)))
  }
  return list
}

function errorMessage(list: ClusterList, change: ListChange): string | undefined {
  const reason = checkListChange(list, change)
  return listErrorFromCode(reason, change)?.message
}

test('a cluster is listed before it is ready, and gets a new generation even under a reused name', () => {
  let list = applyChanges(NO_CLUSTERS, create('prod'), create('a'))
  expect(list.clusters.map(({ name, generation, ready }) => [name, generation, ready])).toEqual([
    ['a', 2, false],
    ['prod', 1, false],
  ])
  list = applyChanges(list, ready(1), remove('prod'), create('prod'), ready(3))
  expect(list.clusters.map(({ name, generation, ready }) => [name, generation, ready])).toEqual([
    ['a', 2, false],
    ['prod', 3, true],
  ])
  expect(
    list.deleted.map(({ name, generation, objects }) => [
      name,
      generation,
      objects.map((o) => o.object),
    ]),
  ).toEqual([['prod', 1, ['prod.1/m1', 'prod.1/m2', 'prod.1/m3']]])
})

describe('validating a change', () => {
  const list = applyChanges(
    NO_CLUSTERS,
    create('made', undefined, 100n),
    ready(1),
    create('half', undefined, 200n),
    create('gone', undefined, 300n),
    remove('gone'),
  )
  test.each([
    ['creating a cluster that exists', create('made'), 'quorate: cluster made already exists'],
    ['retrying a creation', create('made', undefined, 100n), undefined],
    [
      'resuming a creation with different members',
      create('half', initialMembers('m1')),
      'quorate: cluster half is being created with different members, regions or jurisdiction. Retry with the same ones or with none, or delete the cluster',
    ],
    ['resuming a creation with the same members', create('half'), undefined],
    [
      'retrying the creation of a cluster that was since deleted',
      create('gone', undefined, 300n),
      'quorate: the cluster was deleted while it was being created',
    ],
    ['reusing the name of a deleted cluster', create('gone'), undefined],
    [
      'creating the default cluster',
      create('default'),
      'quorate: invalid change to the cluster list',
    ],
    [
      'creating a cluster with an invalid name',
      create('A'),
      'quorate: invalid change to the cluster list',
    ],
    [
      'creating a cluster without members',
      create('b', []),
      'quorate: invalid change to the cluster list',
    ],
    [
      'marking a deleted cluster as ready',
      ready(3),
      'quorate: the cluster was deleted while it was being created',
    ],
    [
      'deleting an unknown cluster',
      remove('b'),
      'quorate: cluster b does not exist. Create it with "quorate clusters create b"',
    ],
    ['deleting a cluster twice', remove('gone'), undefined],
  ] as const)('%s', (_, change, message) => expect(errorMessage(list, change)).toBe(message))

  test(`rejects more than ${MAX_CLUSTERS} clusters until one is fully deleted`, () => {
    let list = NO_CLUSTERS
    for (let i = 0; i < MAX_CLUSTERS; i++)
      list = applyListChange(list, create(`c${i}`, initialMembers('m1')))
    expect(errorMessage(list, create('more'))).toBe('quorate: too many clusters')
    list = applyChanges(list, remove('c0'))
    expect(errorMessage(list, create('more')), 'its member has not been wiped yet').toBe(
      'quorate: too many clusters',
    )
    list = applyChanges(list, deletionRound(1, ['c0.1/m1']))
    expect(errorMessage(list, create('more'))).toBeUndefined()
  })

  test(`rejects clusters that would make the list too large for a row`, () => {
    const long = (n: number) => `${n}`.padStart(63, 'x')
    const members = Array.from({ length: 9 }, (_, i) => ({
      name: long(i),
      region: 'apac-ne',
      clientUrl: '',
    }))
    let list = NO_CLUSTERS
    for (let i = 0; errorMessage(list, create(long(i), members)) === undefined; i++)
      list = applyListChange(list, create(long(i), members))
    expect(list.clusters.length).toBeLessThan(MAX_CLUSTERS)
    const bytes = encodeList(list).length
    expect(bytes).toBeGreaterThan(0.9 * MAX_CLUSTER_LIST_BYTES)
    expect(bytes).toBeLessThan(MAX_CLUSTER_LIST_BYTES)
    // In the worst case, every cluster has had members added and has been deleted, but no member is
    // wiped yet. The list must still fit in a 2 MB row.
    for (const { name } of list.clusters) list = applyListChange(list, remove(name))
    for (const { generation } of list.deleted) {
      const found = Array.from(
        { length: 9 },
        (_, i) => `${long(generation)}/${long(i)}.0123456789abcdef`,
      )
      list = applyListChange(list, deletionRound(generation, [], found, 1, 1_800_000_000_000))
    }
    expect(encodeList(list).length).toBeLessThan(1_950_000)
  })
})

test('a deleted cluster stays listed until all its members are wiped, including those discovered later', () => {
  let list = applyChanges(NO_CLUSTERS, create('a'), ready(1), remove('a'))
  list = applyChanges(list, deletionRound(1, ['a.1/m1'], ['a.1/m2', 'a.1/m4.00'], 1, 5000))
  expect(list.deleted).toMatchObject([{ attempts: 1, next: 5000 }])
  expect(list.deleted[0]?.objects).toEqual([
    { object: 'a.1/m1', wiped: true },
    { object: 'a.1/m2', wiped: false },
    { object: 'a.1/m3', wiped: false },
    { object: 'a.1/m4.00', wiped: false },
  ])
  // The same entry again, as written by a leader that did not see the first one.
  list = applyChanges(list, deletionRound(1, ['a.1/m1'], ['a.1/m2', 'a.1/m4.00'], 1, 5000))
  list = applyChanges(list, remove('a'))
  expect(list.deleted, 'a repeated delete resets the attempts').toMatchObject([
    { attempts: 0, next: 0 },
  ])
  list = applyChanges(list, deletionRound(1, ['a.1/m2', 'a.1/m3', 'a.1/m4.00'], ['a.1/m1']))
  expect(list).toEqual({ lastGeneration: 1, clusters: [], deleted: [] })
})
