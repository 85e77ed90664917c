export interface TextFieldProps {
  readonly label: string
  readonly value: string
  readonly onChange: (value: string) => void
  readonly isPassword?: boolean
  readonly autocomplete?: string
}

/** A labeled input for a name or a password. Its spelling is not checked. */
export function TextField({ label, value, onChange, isPassword, autocomplete }: TextFieldProps) {
  return (
    <label>
      {label}
      <input
        {...(isPassword && { type: 'password' })}
        autocomplete={autocomplete}
        spellcheck={false}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  )
}
