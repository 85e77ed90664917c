/**
 * An index of a key's older versions. It finds the version that is visible at a given revision in a
 * few steps, even if the key has many versions. The structure is a skew-binary list (Okasaki,
 * "Purely Functional Data Structures", 9.3). The key's row stores the roots of the list, and each
 * version in the history stores two links.
 */
import type { Revision } from '../../types.ts'

/** A reference to a version of a key. `deleted` is true for a tombstone. */
export interface VersionRef {
  readonly rev: Revision
  readonly sub: number
  readonly deleted: boolean
}

/**
 * The root of one tree in the list. `weight` is the tree's size including the root, always 2^n − 1.
 */
export interface Root extends VersionRef {
  readonly weight: number
}

/** The roots, newest first. The first is the predecessor of the key's newest version. */
export type OlderVersions = readonly Root[]

export const NO_OLDER: OlderVersions = []

/** The links stored with each version in the history. */
export interface Links {
  /** The previous version. */
  readonly prev: VersionRef | null
  /** A skip pointer to an earlier version. */
  readonly jump: VersionRef | null
}

export const NO_LINKS: Links = { prev: null, jump: null }

/** Returns the links for a version, given its older versions. */
export function linksOf([first, second]: OlderVersions): Links {
  if (first === undefined) return NO_LINKS
  return { prev: first, jump: second?.weight === first.weight ? second : null }
}

/**
 * Adds `newest`, which has just been superseded, to its list of `older` versions and returns the
 * new list. Roots that are invisible to reads at or after revision `floor` are dropped.
 */
export function pushVersion(
  newest: VersionRef,
  older: OlderVersions,
  floor: Revision,
): OlderVersions {
  const { rev, sub, deleted } = newest
  if (rev <= floor) return [{ rev, sub, deleted, weight: 1 }]
  const [first, second] = older
  const merges = first !== undefined && second?.weight === first.weight
  const weight = merges ? 1 + 2 * first.weight : 1
  const roots = [{ rev, sub, deleted, weight }, ...(merges ? older.slice(2) : older)]
  const last = roots.findIndex((root) => root.rev <= floor)
  return last < 0 ? roots : roots.slice(0, last + 1)
}

const FIELDS = 3

/** Flattens the list into numbers for storage. */
export function flattenOlder(older: OlderVersions): number[] {
  return older.flatMap(({ rev, sub, deleted, weight }) => [
    weight,
    rev,
    sub * 2 + (deleted ? 1 : 0),
  ])
}

export function unflattenOlder(numbers: readonly number[]): OlderVersions {
  const older: Root[] = []
  for (let i = 0; i + FIELDS <= numbers.length; i += FIELDS) {
    const [weight, rev, sub] = numbers.slice(i, i + FIELDS) as [number, Revision, number]
    older.push({ weight, rev, sub: Math.floor(sub / 2), deleted: sub % 2 === 1 })
  }
  return older
}
