import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

const members = [
  { name: 'a', region: 'weur' },
  { name: 'b', region: 'auto' },
]
const RESPONSES: Readonly<Record<string, object>> = {
  '/backups/clusters?from=default/1.db': {
    clusters: [
      { name: 'default', members, jurisdiction: 'eu' },
      { name: 'pinned', id: '255', members, jurisdiction: 'eu' },
      ...['renewed', 'prod', 'tenant', 'there'].map((name) => ({ name, id: '255', members })),
    ],
  },
  '/clusters/pinned/backups': { backups: ['pinned/1-ff.db'] },
  '/clusters/renewed/backups': { backups: ['renewed/1-ff.db', 'renewed/2-aff.db'] },
  '/clusters/prod/backups': { backups: ['prod/1-ff.db'], admin_backups: ['prod/2-ff.admin.db'] },
  '/clusters/tenant/backups': { backups: [], admin_backups: ['tenant/1-ff.admin.db'] },
  '/clusters/there/backups': { backups: ['there/1-ff.db'] },
}

test('restores each listed cluster from the owner’s newest backup, if the cluster ID matches', async () => {
  const restores: string[] = []
  const url = await serve((request, response) => {
    const path = decodeURIComponent(request.url ?? '')
    if (path.startsWith('/clusters/there/restore'))
      response.writeHead(409, { 'quorate-reason': 'clusterExists' })
    else if (request.method === 'POST') restores.push(path.replace('progress=true&', ''))
    response.end(JSON.stringify(RESPONSES[path] ?? { warnings: ['keys expire'] }))
  })
  const { out, err, code } = await quorate(['--endpoints', url, 'rebuild', 'default/1.db'])
  expect(restores).toEqual([
    '/clusters/default/restore?from=default/1.db&jurisdiction=eu',
    '/clusters/pinned/restore?from=pinned/1-ff.db&members=a,b&regions=weur,auto&jurisdiction=eu',
    '/clusters/prod/restore?from=prod/1-ff.db&members=a,b&regions=weur,auto&jurisdiction=none',
  ])
  expect(out).toContain('renewed: failed: its newest backup, renewed/2-aff.db, has a different')
  expect(out).toContain("tenant: failed: it has no backup by the deployment's owner")
  expect(err).toContain('Warning: prod: keys expire\n')
  expect(out).toContain('there: skipped')
  expect([code, err]).toEqual([1, expect.stringContaining('Failed to restore renewed, tenant.')])
})

const valid = { name: 'prod', id: '255', members }

test.each([
  [{}, '"clusters" is not an array'],
  [{ clusters: [valid, null] }, 'entry 2 has an invalid "name"'],
  [{ clusters: [{ ...valid, name: '..' }] }, 'entry 1 has an invalid "name"'],
  [{ clusters: [{ ...valid, id: 'ff' }] }, 'entry 1 has an invalid "id"'],
  [{ clusters: [{ ...valid, jurisdiction: null }] }, 'entry 1 has an invalid "jurisdiction"'],
  [{ clusters: [{ ...valid, members: [null] }] }, 'entry 1 has an invalid "members"'],
])('restores nothing if the list is damaged: %j', async (list, problem) => {
  const methods: unknown[] = []
  const url = await serve((request, response) => {
    methods.push(request.method)
    response.end(JSON.stringify(list))
  })
  const { err, code } = await quorate(['--endpoints', url, 'rebuild', 'default/1.db'])
  expect([code, err, methods]).toEqual([1, expect.stringContaining(problem), ['GET']])
})
