import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

test('alarm disarm fails if a member raises its alarm again', async () => {
  const alarms = [{ memberID: '5', alarm: 'NOSPACE' }]
  const url = await serve((_, response) => response.end(JSON.stringify({ header: {}, alarms })))
  expect(
    await quorate(['--endpoints', url, '--command-timeout', '60s', 'alarm', 'disarm']),
  ).toEqual({
    out: 'memberID:5 alarm:NOSPACE\n',
    err: expect.stringContaining('still active: memberID:5 alarm:NOSPACE'),
    code: 1,
  })
})
