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

export interface StatsProps {
  readonly stats: readonly (readonly [name: string, value: string, detail: string])[]
}

/** The four figures at the top of a page. */
export function Stats({ stats }: StatsProps) {
  return (
    <dl class="stats">
      {stats.map(([name, value, detail]) => (
        <div key={name} class="card">
          <dt>{name}</dt>
          <dd>{value}</dd>
          <dd>{detail}</dd>
        </div>
      ))}
    </dl>
  )
}
