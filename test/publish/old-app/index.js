import { connect } from '@quorate/client'
import { shop } from './quorate.config.ts'

export default {
  async fetch(_request, env) {
    const { banner } = await connect(env.QUORATE).config(shop).get()
    return new Response(banner)
  },
}
