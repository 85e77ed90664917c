/** Wrangler's `main`: the Worker of index.ts, with the dashboard and the OpenAPI document. */
import { assets } from '@quorate/ui/assets'
import { createEdge } from './edge.ts'

export * from './index.ts'

export default createEdge(assets)
