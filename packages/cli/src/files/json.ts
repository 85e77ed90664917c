/** The JSON format. */
import { formatItem, type Item } from '@quorate/client/internal'

export { parseItems as read } from '@quorate/client/internal'

export async function* write(items: AsyncIterable<Item>): AsyncGenerator<string> {
  let before = '{\n'
  for await (const item of items) {
    yield before + formatItem(item)
    before = ',\n'
  }
  yield before === '{\n' ? '{}\n' : '\n}\n'
}
