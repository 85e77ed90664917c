import { z } from 'zod'

/**
 * The configuration under `shop/`. Each field is one key, such as `shop/sale`, and has its default
 * until it is set. Quorate rejects values that do not fit, and the dashboard shows it as a form.
 */
export const schema = z.object({
  sale: z.boolean().default(false).describe('Whether the sale is on'),
  discount: z.number().min(0).max(100).default(10).describe('The discount in a sale, in percent'),
  banner: z.string().max(40).default('Sale').describe('The name of the sale'),
  currency: z.string().default('USD').describe('The currency of the prices, such as USD or EUR'),
})

/** Returns the schema as the value of its key, `_quorate/schemas/shop/`. */
export const schemaJson = () => JSON.stringify(z.toJSONSchema(schema, { io: 'input' }))
