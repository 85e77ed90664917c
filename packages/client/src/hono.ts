/** Middleware for [Hono](https://hono.dev). It imports only Hono's types. */
import type { Context, MiddlewareHandler } from 'hono'
import { check, FUNCTION, is, optional, PLAIN } from './base/check.ts'
import type { Config } from './config/config.ts'
import type { ConfigRunKey, ConfigRunOptions, ConfigTrial, Frozen } from './config/types.ts'

/** The variables that `withConfig` sets. Use it as the `Variables` of your app's type. */
export interface ConfigVariables<Output> {
  /** The configuration for this request. */
  config: Frozen<Output>
  trial: ConfigTrial
}

/**
 * Returns middleware that runs the later handlers in `config.run`, and sets `c.var.config`. `keyOf`
 * returns the ID of the request's user. A request without one gets the stored values. The option
 * `route` defaults to the pattern that the request matches, such as `GET /products/:id`.
 *
 * ```ts
 * import { withConfig } from '@quorate/client/hono'
 * import { Hono } from 'hono'
 *
 * const app = new Hono()
 *   .use(withConfig(config, (c) => c.req.header('cf-connecting-ip')))
 *   .get('/', (c) => c.json(c.var.config))
 * ```
 */
export function withConfig<Input, Output>(
  config: Config<Input, Output>,
  keyOf: (c: Context) => ConfigRunKey | Promise<ConfigRunKey>,
  options?: ConfigRunOptions,
): MiddlewareHandler<{ Variables: ConfigVariables<Output> }> {
  check('withConfig', [config, keyOf, options], {
    config: is('the result of q.config', (value) => value?.run),
    keyOf: FUNCTION,
    options: optional(PLAIN),
  })
  return async (c, next) => {
    const work = async (value: Frozen<Output>, trial: ConfigTrial) => {
      c.set('config', value)
      c.set('trial', trial)
      await next()
      // Hono has already turned an exception into a response, which may even have status 200.
      // Only an HTTPException, which has `getResponse`, is a deliberate response.
      if (c.error && !('getResponse' in c.error)) trial.fail()
      return c.res
    }
    await config.run(await keyOf(c), work, { ...options, route: options?.route ?? routeOf(c) })
  }
}

/**
 * Returns the first matching route that is not a catch-all, or else the last. It does not depend on
 * which handler responds, because trial values can change that. The visitor supplies none of it.
 */
function routeOf({ req: { matchedRoutes } }: Context): string | undefined {
  const route = matchedRoutes.find(({ path }) => !path.endsWith('*')) ?? matchedRoutes.at(-1)
  return route && `${route.method} ${route.path}`
}
