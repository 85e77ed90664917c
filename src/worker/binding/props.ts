/** The settings of a binding. They restrict its access, so any invalid setting is an error. */
import { isName } from '../../cluster/names.ts'

/** The identity and scope of a binding. */
export interface BindingProps {
  /** The cluster user whose permissions apply. Required if the deployment has a password. */
  readonly user?: string | undefined
  /** The name of the cluster. Defaults to `default`. */
  readonly cluster?: string | undefined
  /** Restricts the binding to keys with this prefix. If present, it must not be empty. */
  readonly prefix?: string
  /** Allows only reads and watches, whatever the user's permissions. Use it for previews. */
  readonly readOnly?: boolean
}

/** A description of a field's valid values, and the function that checks them. */
type Rule = readonly [expected: string, test: (value: unknown) => boolean]

const isText = (value: unknown): value is string => typeof value === 'string' && value !== ''

const RULES: Readonly<Record<string, Rule>> = {
  user: ['a non-empty string', (user) => user === undefined || isText(user)],
  cluster: [
    '1 to 63 characters of a-z, 0-9 and -',
    (name) => name === undefined || (isText(name) && isName(name)),
  ],
  // Reject `undefined`. Otherwise an unset variable would silently remove these restrictions.
  prefix: ['a non-empty string (omit it to allow all keys)', isText],
  readOnly: ['true or false', (readOnly) => typeof readOnly === 'boolean'],
}

/** Returns a description of what is wrong with `props`, or null. */
export function validateProps(props: unknown): string | null {
  const isObject = typeof props === 'object' && props !== null
  if (!isObject || Object.getPrototypeOf(Object.getPrototypeOf(props) ?? props) !== null)
    return `expected a plain object, got ${show(props)}`
  for (const [name, value] of Object.entries(props)) {
    const rule = Object.hasOwn(RULES, name) ? RULES[name] : undefined
    if (rule === undefined)
      return `unknown field ${show(name)}. Valid fields: ${Object.keys(RULES).join(', ')}`
    const [expected, test] = rule
    if (!test(value)) return `${name} must be ${expected}, got ${show(value)}`
  }
  return null
}

function show(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 80))
  return Object(value) === value ? Object.prototype.toString.call(value) : String(value)
}
