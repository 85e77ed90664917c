/** What the charts have in common. They are legible on light and dark pages. */

export const WIDTH = 720
export const COLORS = ['#e8710a', '#7b8794', '#3b82c4']

export function svg(title: string, height: number, shapes: readonly string[]): string {
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" font-family="system-ui, sans-serif" font-size="12" fill="#1f2933">`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" rx="6" fill="#fff"/>',
    `<text x="16" y="26" font-size="14" font-weight="600">${title}</text>`,
    ...shapes,
    '</svg>',
  ].join('\n')}\n`
}

export function text(x: number, y: number, content: string, anchor = 'start'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`
}
