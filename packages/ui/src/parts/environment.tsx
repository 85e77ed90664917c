/** Names the environment that the dashboard changes. Pages, dialogs and the tab's title use it. */

import { useEffect } from 'preact/hooks'
import { Cloud, Laptop, TriangleAlert } from '../../vendor/lucide/icons.ts'
import { formatKey, rawOf } from '../keys/raw.ts'
import { clusterName, deploymentName, environment } from '../session.ts'
import { Icon } from './icon.tsx'

const PRODUCTION = /(?<![a-z])(?:production|prod|prd|live)(?![a-z])/i

const LOOKS = {
  production: { icon: TriangleAlert, mark: '🔴' },
  local: { icon: Laptop, mark: '🟢' },
  other: { icon: Cloud, mark: '🟡' },
}

function describeEnvironment() {
  const kind = PRODUCTION.test(environment)
    ? 'production'
    : environment === 'local'
      ? 'local'
      : 'other'
  const name = formatKey(rawOf(kind === 'production' ? environment.toUpperCase() : environment))
  return {
    kind,
    ...LOOKS[kind],
    name: clusterName === 'default' ? name : `${name} / ${clusterName}`,
  }
}

export function Environment() {
  const { kind, icon, name } = describeEnvironment()
  return (
    <p class={`environment ${kind}`} title={`${name} at ${deploymentName}`}>
      <Icon of={icon} />
      <span class="unseen">Environment: </span>
      <bdi>{name}</bdi>
    </p>
  )
}

/** Sets the tab's title. The environment comes first, because a narrow tab shows only the start. */
export function useTitle(page: string): void {
  const { mark, name } = describeEnvironment()
  useEffect(() => {
    document.title = `${mark} ${name}: ${page} – Quorate`
  }, [name, page])
}
