import { expect, test } from 'vitest'
import { json } from '../../cli/src/files/text.ts'
import { formatItem, parseItems } from '../src/keys/item.ts'
import { toBytes, toRaw } from '../src/keys/raw.ts'

const items = [
  ['plain', 'text'],
  ['object', '{"a":[1,{"b":null}]}'],
  ['with spaces', '{ "a": 1 }'],
  ['marked', '{"$base64":"YQ=="}'],
  ['$base64:name', 'x'],
  ['\ufeffmark', '\ufeffmark'],
  ['ü', '✓'],
].map(([key = '', value = '']) => ({
  key: toRaw(new TextEncoder().encode(key)),
  value: new TextEncoder().encode(value),
}))
items.push({ key: 'bytes\xff', value: new Uint8Array([0, 255]) })

test('writes and reads the same format as quorate export', async () => {
  let cli = ''
  const entries = items.map(({ key, value }) => ({ key: toBytes(key), value }))
  for await (const chunk of json.write(
    (async function* () {
      yield* entries
    })(),
  ))
    cli += chunk
  const text = `{\n${items.map(formatItem).join(',\n')}\n}\n`
  expect(text).toBe(cli)
  expect(parseItems(text)).toEqual(items)
})

test('rejects a file that would not round-trip', () => {
  expect(() => parseItems('[1]')).toThrow('must contain a JSON object')
  expect(() => parseItems('{')).toThrow('Invalid JSON')
  expect(() => parseItems('{"id":12345678901234567890}')).toThrow('Put it in quotes')
})
