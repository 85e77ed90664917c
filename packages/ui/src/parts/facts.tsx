export interface FactsProps {
  readonly facts: readonly (readonly [name: string, fact: string | number | bigint])[]
}

/** A list of labeled values. */
export function Facts({ facts }: FactsProps) {
  return (
    <dl class="facts">
      {facts.map(([name, fact]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{String(fact)}</dd>
        </div>
      ))}
    </dl>
  )
}
