/** The `apiKey` option, and errors for responses that do not come from a cluster. */
import { afterEach, expect, test, vi } from 'vitest'
import { connect } from '../src/index.ts'

const url = 'https://quorate.test'
const [apiKey = '', otherKey = ''] = ['a', 'b'].map((digit) => `qk_1_${digit.repeat(64)}`)
const header = { cluster_id: '1', revision: '1' }
const failure = (reason: string, code: number) =>
  Response.json({ code, message: reason }, { status: 400, headers: { 'quorate-reason': reason } })

afterEach(() => void vi.useRealTimers().unstubAllGlobals())

/** Responds with `first` and then with successes. Returns the path and credential of each request. */
function serve(...first: Response[]): string[] {
  const requests: string[] = []
  vi.stubGlobal('fetch', async (target: string, { headers }: RequestInit) => {
    requests.push(`${new URL(target).pathname} ${new Headers(headers).get('authorization')}`)
    return first.shift() ?? Response.json({ header, quorate_cache: { lifetime_ms: '60000' } })
  })
  return requests
}

test('sends the key without a login, and repeats a call that an auth change raced with', async () => {
  const requests = serve(failure('authOldRevision', 3))
  await connect({ url, apiKey }).put('k', 'v')
  expect(requests).toEqual([`/v3/kv/put ${apiKey}`, `/v3/kv/put ${apiKey}`])
})

test('does not retry an invalid key', async () => {
  const requests = serve(failure('invalidAuthToken', 16))
  await expect(connect({ url, apiKey }).count({ prefix: '' })).rejects.toMatchObject({
    reason: 'invalidAuthToken',
  })
  expect(requests).toHaveLength(1)
})

test.each([{ token: 't' }, { username: 'ann' }])('rejects a key together with %j', (other) => {
  expect(() => connect({ url, apiKey, ...other })).toThrow('pass apiKey without')
})

const padded = `\ufeff${apiKey}\r\n`
test.each([{ apiKey: padded }, { token: padded }, { token: () => padded }])(
  'trims credential %$',
  async (credential) => {
    const requests = serve()
    await connect({ url, ...credential }).put('k', 'v')
    expect(requests).toEqual([`/v3/kv/put ${apiKey}`])
  },
)

test.each(['', `"${apiKey}"`, `${apiKey}\nSave it`, `Bearer ${apiKey}`, apiKey.slice(0, -1)])(
  'rejects malformed key %$ without printing it',
  (apiKey) => {
    expect(() => connect({ url, apiKey })).toThrow(
      /^the API key is malformed\. Use the one line that "quorate api-key create" printed$/,
    )
  },
)

test('rejects a token of several lines without printing it', () => {
  expect(() => connect({ url, token: 'se\ncret' })).toThrow(
    /^the token is malformed\. It must be one line of ASCII text$/,
  )
})

test.each([
  [{ url: 'https://root:secret@quorate.test' }, /without credentials, got a credential$/],
  [{ urls: [url, 'https://secret@quorate.test/'] }, /without credentials, got a credential$/],
  [{ url: 'https://root:se/cret@quorate.test' }, /without credentials, got a credential$/],
  [{ url: apiKey }, /, got a credential$/],
  [apiKey, /, got a credential$/],
  [{ url, username: 'root', password: 123456 }, /password must be a string$/],
])('rejects misplaced credential %$ without printing it', (options, message) => {
  expect(() => connect(options as never)).toThrow(message)
})

test('shares cached copies only between clients with the same key', async () => {
  const stored = new Map<string, Response>()
  const cache = {
    match: async (key: string) => stored.get(key)?.clone(),
    put: async (key: string, response: Response) => void stored.set(key, response),
  }
  vi.stubGlobal('caches', { default: cache, open: async () => cache })
  const requests = serve()
  for (const key of [apiKey, apiKey, otherKey]) {
    await connect({ url, apiKey: key }).cached('a/', { shared: 'app' }).get('a/k')
    await new Promise((resolve) => setTimeout(resolve))
  }
  expect(requests).toEqual([`/v3/kv/range ${apiKey}`, `/v3/kv/range ${otherKey}`])
  expect([...stored.keys()].join()).not.toContain(apiKey)
})

test.each([
  [404, 'error code: 1042\n', 'unexpected HTTP 404 response: error code: 1042'],
  [404, '', 'unexpected HTTP 404 response'],
  [200, '<h1>\n\u001bSign in', 'unexpected HTTP 200 response: <h1> Sign in'],
  [200, '{"ok":true}', 'unexpected HTTP 200 response: {"ok":true}'],
  [403, '{"code":403}', 'unexpected HTTP 403 response: {"code":403}'],
  [403, 'x'.repeat(5000), `unexpected HTTP 403 response: ${'x'.repeat(120)}`],
])('the error for foreign response %$ has the start of its body', async (status, body, message) => {
  serve(new Response(body, { status }))
  vi.useFakeTimers()
  const call = connect({ url, timeout: 1 }).count({ prefix: '' })
  await expect(call).rejects.toMatchObject({ reason: 'unexpectedResponse', message })
})
