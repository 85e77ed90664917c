/** The part of the review that explains a rollout, and has its options. */
import { DEFAULTS, type Signal } from '../../../../src/rollout/index.ts'

/** Fields of StartRolloutRequest. */
export interface Options {
  readonly ignore: readonly Signal[]
  readonly bake_seconds: number
  readonly deadline_seconds: number
}

export const DEFAULT_OPTIONS: Options = {
  ignore: [],
  bake_seconds: DEFAULTS.bakeMs / 1000,
  deadline_seconds: DEFAULTS.durationMs / 1000,
}

const EFFECTS: Readonly<Record<Signal, string>> = {
  '4xx': 'More rejected requests (4xx)',
  redirects: 'More redirects',
  latency: 'Slower responses',
  traffic: 'Fewer requests',
  errors: 'More failed requests',
}
const BAKES = { '1 minute': 60, '5 minutes': 300, '15 minutes': 900, '1 hour': 3600 }
const DEADLINES = { '1 day': 86_400, '3 days': 3 * 86_400, '1 week': 7 * 86_400 }

interface Props {
  readonly options: Options
  readonly onChange: (options: Options) => void
}

/** Enter would submit the form, and so apply the change to everyone. */
function ignoreEnter(event: KeyboardEvent): void {
  if (event.key === 'Enter') event.preventDefault()
}

export function RolloutOptions({ options, onChange }: Props) {
  const { ignore } = options
  const toggle = (signal: Signal) =>
    onChange({
      ...options,
      ignore: ignore.includes(signal) ? ignore.filter((s) => s !== signal) : [...ignore, signal],
    })
  const select = (label: string, name: Exclude<keyof Options, 'ignore'>, choices: object) => (
    <label>
      {label}
      <select
        value={options[name]}
        onKeyDown={ignoreEnter}
        onChange={(event) => onChange({ ...options, [name]: Number(event.currentTarget.value) })}
      >
        {Object.entries(choices).map(([title, seconds]) => (
          <option key={title} value={seconds}>
            {title}
          </option>
        ))}
      </select>
    </label>
  )
  return (
    <details class="rollout-options">
      <summary>Rollout options</summary>
      <div class="stack">
        <fieldset>
          <legend>The change is meant to cause these, so they do not count as harm:</legend>
          <div class="checks">
            {(Object.keys(EFFECTS) as Signal[]).map((signal) => (
              <label key={signal} class="check">
                <input
                  type="checkbox"
                  checked={ignore.includes(signal)}
                  onKeyDown={ignoreEnter}
                  onChange={() => toggle(signal)}
                />
                {EFFECTS[signal]}
              </label>
            ))}
          </div>
        </fieldset>
        <div class="group-control">
          {select('Time per stage', 'bake_seconds', BAKES)}
          {select('Give up after', 'deadline_seconds', DEADLINES)}
        </div>
      </div>
    </details>
  )
}
