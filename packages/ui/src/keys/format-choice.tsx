/** A segmented control that selects the format of a value. */
const TITLES = { text: 'Text', json: 'JSON', yaml: 'YAML', hex: 'Hex', protobuf: 'Protobuf' }

export interface FormatChoiceProps<T extends keyof typeof TITLES> {
  readonly options: readonly T[]
  readonly chosen: T
  readonly onChoose: (option: T) => void
}

export function FormatChoice<T extends keyof typeof TITLES>(props: FormatChoiceProps<T>) {
  const { options, chosen, onChoose } = props
  return (
    <fieldset class="choice" aria-label="Value format">
      {options.map((option) => (
        <button
          key={option}
          type="button"
          aria-pressed={option === chosen}
          onClick={() => onChoose(option)}
        >
          {TITLES[option]}
        </button>
      ))}
    </fieldset>
  )
}
