import { useEffect, useState } from 'preact/hooks'
import { ChevronsUpDown, Database } from '../../vendor/lucide/icons.ts'
import { describeError } from '../parts/describe-error.ts'
import { Icon } from '../parts/icon.tsx'
import { Menu } from '../parts/menu.tsx'
import { showToast } from '../parts/toast.tsx'
import { hasReason } from '../reason.ts'
import { clusterName, deploymentURL, listClusters, type Session } from '../session.ts'

/**
 * A menu of the deployment's clusters, if there are several. Each cluster has its own users, so a
 * password login does not carry over.
 */
export function Switcher({ session }: { readonly session: Session }) {
  const [names, setNames] = useState<readonly string[]>([])
  useEffect(() => {
    // A token is valid only for its own cluster, and the default cluster holds the list.
    if (!session.isRoot || (session.user !== null && clusterName !== 'default')) return
    listClusters(session.authorization).then(
      (all) => setNames(all.filter(({ state }) => state === 'ready').map(({ name }) => name)),
      (error) => {
        // This cluster may be open while the default cluster requires a login.
        if (!hasReason(error, 'userEmpty'))
          showToast(`Cannot list the clusters. ${describeError(error)}`, { tone: 'warning' })
      },
    )
  }, [session])
  const choices = [...new Set(['default', clusterName, ...names])]
  if (choices.length === 1 || !session.isRoot) return null
  const items = choices.map((name) => ({
    title: name,
    isChecked: name === clusterName,
    onSelect: () =>
      location.assign(`${deploymentURL}${name === 'default' ? '' : `/clusters/${name}`}/ui`),
  }))
  return (
    <Menu label={`Switch cluster: ${clusterName}`} className="switcher" items={items}>
      <Icon of={Database} />
      <span class="cut space">{clusterName}</span>
      <Icon of={ChevronsUpDown} />
    </Menu>
  )
}
