/** Compares pages with reference screenshots. Set `PICTURES=write` to update the references. */
import { readFileSync, writeFileSync } from 'node:fs'
import type { Page } from 'playwright-core'

/**
 * Screenshots are scaled down to a grid of this many cells per side. Two cells match if each RGB
 * channel differs by at most `COLOR_TOLERANCE` out of 255. Different fonts then change at most 0.07
 * of the cells, while a different layout or missing styles change 0.15 or more.
 */
const GRID_SIZE = 20
const COLOR_TOLERANCE = 4

/** The page that decodes screenshots. It stays open because opening a page is slow. */
let decoder: Page | undefined

/** Returns the fraction of the page that differs from the named screenshot, from 0 to 1. */
export async function screenshotDifference(page: Page, name: string): Promise<number> {
  const file = new URL(`pictures/${name}.png`, import.meta.url)
  const screenshot = await page.screenshot({ animations: 'disabled', caret: 'hide' })
  if (process.env.PICTURES === 'write') writeFileSync(file, screenshot)
  decoder ??= await page.context().newPage()
  const [a, b] = [
    await readCells(decoder, screenshot),
    await readCells(decoder, readFileSync(file)),
  ]
  const differs = (cell: number) =>
    [0, 1, 2].some((i) => Math.abs((a[cell + i] ?? 0) - (b[cell + i] ?? 0)) > COLOR_TOLERANCE)
  return a.filter((_, i) => i % 4 === 0 && differs(i)).length / GRID_SIZE ** 2
}

/** Returns the RGBA values of each cell. The browser decodes the PNG and scales it down. */
function readCells(page: Page, png: Buffer): Promise<number[]> {
  return page.evaluate(`(async () => {
    const image = new Image()
    image.src = 'data:image/png;base64,${png.toString('base64')}'
    await image.decode()
    const context = new OffscreenCanvas(${GRID_SIZE}, ${GRID_SIZE}).getContext('2d')
    context.imageSmoothingQuality = 'high'
    context.drawImage(image, 0, 0, ${GRID_SIZE}, ${GRID_SIZE})
    return [...context.getImageData(0, 0, ${GRID_SIZE}, ${GRID_SIZE}).data]
  })()`)
}
