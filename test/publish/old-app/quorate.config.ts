import { defineConfig } from '@quorate/client'
import * as z from 'zod/v4'

export const shop = defineConfig('shop/', {
  fields: {
    banner: z.string().max(10).describe('The name of the sale'),
    sale: z.boolean().default(false),
  },
  fallback: { banner: 'fallback' },
})
