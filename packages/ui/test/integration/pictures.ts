/** Holds pages to what they have looked like: `PICTURES=write` in the environment takes them anew. */
import { readFileSync, writeFileSync } from 'node:fs'
import type { Page } from 'playwright-core'

/**
 * Pictures are compared by so many fields in each direction, whose red, green and blue may differ by
 * so much of 255. Other fonts then make a difference of 0.07 at most, another layout or no styles
 * one of 0.15 and more.
 */
const FIELDS = 20
const SAME_COLOUR = 4

/** Decodes pictures. It stays open because opening a page is slow. */
let uninitialized: Page | undefined

/** The share of a page that looks different from the picture of this name, from 0 to 1. */
export async function difference(page: Page, name: string): Promise<number> {
  const file = new URL(`pictures/${name}.png`, import.meta.url)
  const now = await page.screenshot({ animations: 'disabled', caret: 'hide' })
  if (process.env.PICTURES === 'write') writeFileSync(file, now)
  uninitialized ??= await page.context().newPage()
  const [a, b] = [
    await fieldsOf(uninitialized, now),
    await fieldsOf(uninitialized, readFileSync(file)),
  ]
  const differs = (field: number) =>
    [0, 1, 2].some((i) => Math.abs((a[field + i] ?? 0) - (b[field + i] ?? 0)) > SAME_COLOUR)
  return a.filter((_, i) => i % 4 === 0 && differs(i)).length / FIELDS ** 2
}

/** Red, green, blue and opacity of each field. The browser reads PNG, and makes it smaller. */
function fieldsOf(page: Page, png: Buffer): Promise<number[]> {
  return page.evaluate(`(async () => {
    const image = new Image()
    image.src = 'data:image/png;base64,${png.toString('base64')}'
    await image.decode()
    const context = new OffscreenCanvas(${FIELDS}, ${FIELDS}).getContext('2d')
    context.imageSmoothingQuality = 'high'
    context.drawImage(image, 0, 0, ${FIELDS}, ${FIELDS})
    return [...context.getImageData(0, 0, ${FIELDS}, ${FIELDS}).data]
  })()`)
}
