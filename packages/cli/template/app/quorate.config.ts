import { defineConfig } from '@quorate/client'
import * as z from 'zod'
import values from './shop.json' with { type: 'json' }

/**
 * The shop's configuration, for the app, its tests and the CLI. Each field is one key, such as
 * `shop/sale`. Quorate rejects values that do not fit, and the dashboard shows them as a form.
 */
export const shop = defineConfig('shop/', {
  fields: {
    // A kill switch has no default, so that deleting its key cannot turn it on.
    checkout: z.boolean().describe('Whether customers can order'),
    sale: z.boolean().default(false).describe('Whether the sale is on'),
    discount: z.number().min(0).max(100).default(10).describe('The discount in a sale, in percent'),
    banner: z.string().max(40).default('Sale').describe('The name of the sale'),
    currency: z.enum(['USD', 'EUR', 'GBP']).default('USD').describe('The currency of the prices'),
  },
  // A Worker that starts in an outage cannot know whether you have turned the checkout off.
  fallback: { ...values, checkout: false },
})
