/** The API server and the controller managers, started with the flags in kubeadm's manifests. */
import { freePorts } from '../harness/ports.ts'
import type { StartedProcess } from '../harness/processes.ts'
import { HttpsClient } from './https.ts'
import { configure } from './kubeadm.ts'
import type { Programs } from './programs.ts'
import { type StoreMember, startStore } from './store.ts'
import { untilReady, type Workspace } from './workspace.ts'

/** Kubernetes' default is one hour. */
export const EVENT_TTL_SECONDS = 5
/** Kubernetes' default is five minutes. */
const COMPACTION_INTERVAL_SECONDS = 15
/** The API server has no watch cache for this resource, so its lists and watches reach the store. */
export const UNCACHED_RESOURCE = 'podtemplates'

export interface ControlPlane {
  readonly members: readonly StoreMember[]
  /** The administrator's connection to the API server. */
  readonly api: HttpsClient
  startApiServer(): Promise<void>
  startControllerManager(): StartedProcess
  /** The controller managers that were started, including those that have exited. */
  readonly controllerManagers: readonly StartedProcess[]
}

/** Configures a control plane and starts its store. `storeCommand` takes etcd's flags. */
export async function createControlPlane(
  programs: Programs,
  storeCommand: readonly [string, ...string[]],
  workspace: Workspace,
): Promise<ControlPlane> {
  const config = configure(programs('kubeadm'), workspace.dir)
  const members = await startStore(storeCommand, workspace, config)
  const [port] = await freePorts(1)
  const api = new HttpsClient(port, config.adminTls)
  const controllerManagers: StartedProcess[] = []
  return {
    members,
    api,
    controllerManagers,
    async startApiServer() {
      const name = 'kube-apiserver'
      const flags = config.flags(name, {
        'bind-address': '127.0.0.1',
        'secure-port': port,
        'etcd-servers': members.map(({ url }) => url).join(),
        'etcd-compaction-interval': `${COMPACTION_INTERVAL_SECONDS}s`,
        'event-ttl': `${EVENT_TTL_SECONDS}s`,
        'watch-cache-sizes': `${UNCACHED_RESOURCE}#0`,
      })
      const started = workspace.launch(name, programs(name), ...flags)
      await untilReady(name, started, async () => (await api.status('GET', '/readyz')) === 200)
    },
    startControllerManager() {
      const name = 'kube-controller-manager'
      const flags = config.flags(name, {
        master: api.origin,
        kubeconfig: config.controllerManagerKubeconfig,
        // It serves nothing, so it does not authenticate clients.
        'secure-port': 0,
        'authentication-kubeconfig': '',
        'authorization-kubeconfig': '',
      })
      const started = workspace.launch(name, programs(name), ...flags)
      controllerManagers.push(started)
      return started
    },
  }
}
