import { describeRange, grantsOf, type Role, rightsText } from './read.ts'

export interface GrantsProps {
  readonly names: readonly string[]
  readonly roles: readonly Role[]
}

/** Lists the combined permissions of the named roles. */
export function Grants({ names, roles }: GrantsProps) {
  if (names.includes('root')) return <>full access</>
  const grants = grantsOf(names, roles)
  if (grants.length === 0) return <>no access</>
  return (
    <>
      {grants.map((grant) => (
        <div key={`${grant.key} ${grant.end}`}>
          <span class="mono">{describeRange(grant)}</span>
          <span class="hint"> {rightsText(grant)}</span>
        </div>
      ))}
    </>
  )
}
