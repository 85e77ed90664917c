import { expect, test } from 'vitest'
import { jurisdictionOf, objectName } from '../../src/cluster/names.ts'
import { configuredRegions, placementRisk } from '../../src/cluster/regions.ts'
import { distance } from '../../src/worker/routing/proximity.ts'

test.each([
  ['weur,weur,oc', '2 of 3 voters are in weur,'],
  ['sam,enam,weur', '2 of 3 voters may be in enam (sam hosts no Durable Objects)'],
  ['afr,me,oc', 'may be in weur (afr hosts no Durable Objects; me hosts no Durable Objects)'],
  ['me,weur,oc', '2 of 3 voters may be in weur'],
  ['wnam,apac,apac-se', 'may be in apac-se (apac includes it)'],
  ['auto,auto,oc', '2 of 3 voters may be in one region'],
  ['wnam,weur,apac,weur', '2 of 4 voters are in weur'],
  ['sam,sam,enam,weur,oc', '3 of 5 voters may be in enam'],
])('the regions %s do not survive the loss of a region', (regions, problem) => {
  expect(placementRisk(regions.split(','))?.problem).toContain(problem)
})

test.each([
  'sam',
  'auto',
  'weur,oc',
  'wnam,weur,apac',
  'sam,wnam,afr',
  'apac-ne,apac-se,oc',
  'weur,weur,enam,enam,oc',
  ',,',
])('the regions %j get no warning', (regions) => {
  expect(placementRisk(regions.split(','))).toBeNull()
})

test('a member is as far away as the region that hosts it', () => {
  const saoPaulo = [-23, -46] as const
  expect(distance(saoPaulo, 'sam')).toBe(distance(saoPaulo, 'enam'))
  expect(distance(saoPaulo, 'afr')).toBe(distance(saoPaulo, 'weur'))
})

test('members without a configured region stay within the jurisdiction', () => {
  expect(configuredRegions({}, 5)).toEqual(['weur', 'enam', 'apac', 'wnam', 'eeur'])
  expect(configuredRegions({ QUORATE_JURISDICTION: 'eu' })).toEqual(['weur', 'eeur', 'weur'])
  expect(configuredRegions({ QUORATE_JURISDICTION: 'none' })).toEqual(['weur', 'enam', 'apac'])
})

test("an object's jurisdiction cannot be forged by a cluster or member name", () => {
  expect(jurisdictionOf(objectName('prod.7', 'eu', 'm1'))).toBe('eu')
  expect(jurisdictionOf(objectName('eu.7', '', 'root@eu/m1'))).toBe('')
})
