import { expect, test } from 'vitest'
import { PendingReads } from '../../../src/member/proposal/pending-reads.ts'
import { bootId, logIndex, revision } from '../../../src/types.ts'

function setUp(): { reads: PendingReads; served: string[]; add: (name: string) => void } {
  const reads = new PendingReads(bootId(7n), () => 0)
  const served: string[] = []
  const add = (name: string) =>
    reads.add({
      serve: () => served.push(name),
      fail: () => served.push(`${name} failed`),
      deadline: 60_000,
    })
  return { reads, served, add }
}

test('a slow round confirms the reads that waited for it, and no later reads', () => {
  const { reads, served, add } = setUp()
  add('a')
  const first = reads.nextRound(0) as Uint8Array
  reads.tick(0, 10)
  add('b')
  const second = reads.nextRound(10) as Uint8Array
  expect([...second]).not.toEqual([...first])
  reads.onConfirmed({ index: logIndex(5), context: first })
  reads.serve(logIndex(9), revision(0))
  expect(served).toEqual(['a'])
  reads.onConfirmed({ index: logIndex(6), context: second })
  reads.serve(logIndex(9), revision(0))
  expect(served).toEqual(['a', 'b'])
  reads.onConfirmed({ index: logIndex(6), context: first })
  reads.serve(logIndex(9), revision(0))
  expect(served).toEqual(['a', 'b'])
  expect(reads.size).toBe(0)
})

test('each read waits until the index of its own round is applied', () => {
  const { reads, served, add } = setUp()
  add('a')
  const first = reads.nextRound(0) as Uint8Array
  reads.restartRound()
  add('b')
  const second = reads.nextRound(1) as Uint8Array
  // Both rounds are confirmed, the later one first.
  reads.onConfirmed({ index: logIndex(8), context: second })
  reads.onConfirmed({ index: logIndex(5), context: first })
  reads.serve(logIndex(7), revision(0))
  expect(served).toEqual([])
  reads.serve(logIndex(8), revision(0))
  expect(served).toEqual(['a', 'b'])
})

test('a read whose entry was lost times out even if the clock was set back', () => {
  const { reads, served, add } = setUp()
  add('a')
  reads.onConfirmed({ index: logIndex(15), context: reads.nextRound(0) as Uint8Array })
  reads.addAtRevision(revision(9), {
    serve: () => served.push('b'),
    fail: () => served.push('b failed'),
    deadline: 60_000,
  })
  // A small clock correction does not fail any read.
  reads.tick(-1000, 1)
  expect(served).toEqual([])
  reads.tick(-3_600_000, 2)
  expect(served).toEqual(['a failed', 'b failed'])
  expect(reads.size).toBe(0)
})
