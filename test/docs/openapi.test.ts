// @module-tag slow
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Validator } from '@seriousme/openapi-schema-validator'
import { expect, test } from 'vitest'
import { buildDocument } from '../../scripts/openapi/document.ts'
import { renderHttpReference } from '../../scripts/openapi/page.ts'
import { root } from '../harness/processes.ts'

const read = (name: string) => readFileSync(join(root, 'docs', name), 'utf8')

test('docs/openapi.json is valid OpenAPI 3.1 and up to date', async () => {
  const text = read('openapi.json')
  expect(await new Validator().validate(JSON.parse(text))).toMatchObject({ valid: true })
  const bare = JSON.parse(text, (key, value) => (key === 'example' ? undefined : value))
  expect(bare, 'run npm run generate to regenerate it').toEqual(buildDocument({}))
  const page = read('reference/http.md')
  expect(page, 'run npm run generate to regenerate it').toBe(
    renderHttpReference(page, JSON.parse(text)),
  )
})
