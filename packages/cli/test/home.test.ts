import { expect, test } from 'vitest'
import { describeHome, regionsForHome } from '../src/deploy/geography.ts'
import { quorate } from './run.ts'

test.each([
  ['weur', '', 'weur,eeur,enam'],
  ['wnam', '', 'wnam,enam,weur'],
  // The hint apac may land in either of its halves.
  ['apac', '', 'apac,oc,wnam'],
  ['apac-ne', '', 'apac-ne,apac-se,oc'],
  ['oc', '', 'oc,apac-se,wnam'],
  ['sam', '', 'enam,wnam,weur'],
  ['me', '', 'eeur,weur,enam'],
  ['wnam', 'fedramp', 'wnam,enam,wnam'],
])('the home %s in the jurisdiction %j has the voters %s', (home, jurisdiction, regions) => {
  expect(regionsForHome(home, jurisdiction).join()).toBe(regions)
})

test('a dry run prints the regions and the estimates', async () => {
  const { out } = await quorate(['deploy', '--home', 'weur', '--dry-run'])
  expect(out).toContain('QUORATE_REGIONS=weur,eeur,enam')
  expect(out).toMatch(/Europe \(weur\) +32 ms +13 ms\n +North America \(enam\) +119 ms +19 ms/)
  expect(out).toContain('add apac,oc to --replicas')
  expect(out).toContain('Europe holds the majority')
})

test('advice is given only if it applies', () => {
  expect(describeHome('weur', '', ['apac', 'oc']).join()).not.toContain('--replicas')
  expect(describeHome('weur', 'eu').join()).not.toContain('--replicas')
  expect(describeHome('apac').join()).not.toContain('majority')
})

test.each([
  ['weur --regions weur,eeur,enam', 'cannot be combined with --regions'],
  ['auto', 'unknown region "auto"'],
  ['afr --jurisdiction eu', 'outside the jurisdiction eu'],
])('rejects --home %s', async (flags, message) => {
  const { code, err } = await quorate(['deploy', '--dry-run', '--home', ...flags.split(' ')])
  expect([code, err]).toEqual([128, expect.stringContaining(message)])
})
