import { ChevronsUpDown, Database } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import { Icon } from '../parts/icon.tsx'
import { Menu } from '../parts/menu.tsx'
import { clusterName, deploymentURL, fetchOrThrow, type Session } from '../session.ts'

/**
 * Shows the cluster's name, as a menu if the user may list other clusters. Each cluster has its
 * own users, so the login does not carry over.
 */
export function Switcher({ session }: { readonly session: Session }) {
  const [names, setNames] = useState<readonly string[]>([])
  useEffect(() => {
    // A token is valid only for its own cluster, and the default cluster holds the list.
    if (!session.isRoot || (session.user !== null && clusterName !== 'default')) return
    fetchOrThrow(`${deploymentURL}/clusters`, session.authorization)
      .then((response) => response.json())
      .then(({ clusters }: { clusters: readonly { name: string; state: string }[] }) =>
        setNames(clusters.filter(({ state }) => state === 'ready').map(({ name }) => name)),
      )
      .catch(() => {})
  }, [session])
  const choices = [...new Set(['default', clusterName, ...names])]
  const current = (
    <>
      <Icon of={Database} />
      <span class="cut space">{clusterName}</span>
    </>
  )
  if (choices.length === 1)
    return (
      <span class="switcher" title="Cluster">
        {current}
      </span>
    )
  const items = choices.map((name) => ({
    title: name,
    isChecked: name === clusterName,
    onSelect: () =>
      location.assign(`${deploymentURL}${name === 'default' ? '' : `/clusters/${name}`}/ui`),
  }))
  return (
    <Menu label={`Switch cluster: ${clusterName}`} className="switcher" items={items}>
      {current}
      <Icon of={ChevronsUpDown} />
    </Menu>
  )
}
