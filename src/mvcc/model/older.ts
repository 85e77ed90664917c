/**
 * Where the older versions of a key are in the history, so that few steps lead to the one that a
 * revision saw, however many there are: a skew-binary list (Okasaki, "Purely Functional Data
 * Structures", 9.3). A key's row holds the roots of the list; the history holds the rest of it, two
 * places at each version.
 */
import type { Revision } from '../../types.ts'

/** A version of a key by its revision. `deleted`: it is a tombstone. */
export interface Place {
  readonly rev: Revision
  readonly sub: number
  readonly deleted: boolean
}

/** A version, and how many versions are reached through it, itself included: 2^n − 1. */
export interface Root extends Place {
  readonly weight: number
}

/** Newest first; the first is the version right before the key's newest. */
export type Older = readonly Root[]

export const NO_OLDER: Older = []

/** What the history holds beside a version. */
export interface Links {
  /** The version right before. */
  readonly prev: Place | null
  /** One further back. */
  readonly jump: Place | null
}

export const NO_LINKS: Links = { prev: null, jump: null }

/** The links of a version whose older versions are these. */
export function linksOf([first, second]: Older): Links {
  if (first === undefined) return NO_LINKS
  return { prev: first, jump: second?.weight === first.weight ? second : null }
}

/**
 * The older versions once `newest`, whose older versions were `older`, is replaced. What no read
 * from revision `floor` on can see is left out.
 */
export function replaced(newest: Place, older: Older, floor: Revision): Older {
  const { rev, sub, deleted } = newest
  if (rev <= floor) return [{ rev, sub, deleted, weight: 1 }]
  const [first, second] = older
  const joins = first !== undefined && second?.weight === first.weight
  const weight = joins ? 1 + 2 * first.weight : 1
  const all = [{ rev, sub, deleted, weight }, ...(joins ? older.slice(2) : older)]
  const last = all.findIndex((root) => root.rev <= floor)
  return last < 0 ? all : all.slice(0, last + 1)
}

const FIELDS = 3

/** As numbers for a row. */
export function numbersOf(older: Older): number[] {
  return older.flatMap(({ rev, sub, deleted, weight }) => [
    weight,
    rev,
    sub * 2 + (deleted ? 1 : 0),
  ])
}

export function olderOf(numbers: readonly number[]): Older {
  const older: Root[] = []
  for (let i = 0; i + FIELDS <= numbers.length; i += FIELDS) {
    const [weight, rev, sub] = numbers.slice(i, i + FIELDS) as [number, Revision, number]
    older.push({ weight, rev, sub: Math.floor(sub / 2), deleted: sub % 2 === 1 })
  }
  return older
}
