/** Compares pages with reference screenshots. Set `PICTURES=write` to update the references. */
import { readFileSync, writeFileSync } from 'node:fs'
import type { Page } from 'playwright-core'

/**
 * Screenshots are scaled down to a grid of this many cells per side. Two cells match if each RGB
 * channel differs by at most `COLOR_TOLERANCE` out of 255. Different fonts then change at most 0.07
 * of the cells, while a different layout or missing styles change 0.15 or more.
 */
const FIELDS = 20
const SAME_COLOUR = 4

/** The page that decodes screenshots. It stays open because opening a page is slow. */
let uninitialized: Page | undefined

/** Returns the fraction of the page that differs from the named screenshot, from 0 to 1. */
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

/** Returns the RGBA values of each cell. The browser decodes the PNG and scales it down. */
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
