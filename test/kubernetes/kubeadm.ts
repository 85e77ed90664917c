/**
 * Runs kubeadm to generate the certificates, kubeconfigs and static pod manifests of a control
 * plane. The test takes its flags from those manifests. Nothing is written outside one directory.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'

/**
 * kubeadm refuses to advertise a loopback address. This one is reserved for documentation (RFC
 * 5737), and no process listens on it or connects to it.
 */
const ADVERTISED_ADDRESS = '192.0.2.1'

/** A CA certificate, and a client certificate with its key, in PEM. */
export interface ClientTls {
  readonly ca: Buffer
  readonly cert: Buffer
  readonly key: Buffer
}

export interface Configuration {
  /** Returns the flags in a component's manifest, with `overrides` replaced or added. */
  flags(
    component: 'etcd' | 'kube-apiserver' | 'kube-controller-manager',
    overrides: Readonly<Record<string, string | number>>,
  ): string[]
  readonly controllerManagerKubeconfig: string
  /** The credentials of the cluster's administrator. */
  readonly adminTls: ClientTls
  /** The credentials for health checks of the store. */
  readonly storeTls: ClientTls
}

export function configure(kubeadm: string, dir: string): Configuration {
  const env = { ...process.env, KUBEADM_INIT_DRYRUN_DIR: join(dir, 'manifests') }
  const run = (...args: string[]) =>
    execFileSync(kubeadm, args, { env, encoding: 'utf8', stdio: 'pipe' }).trim()
  const read = (path: string) => readFileSync(join(dir, path))

  const apiVersion = 'kubeadm.k8s.io/v1beta4'
  const documents = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: ADVERTISED_ADDRESS },
      nodeRegistration: { name: 'localhost', criSocket: 'unix:///unused' },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion: run('version', '--output=short'),
      certificatesDir: join(dir, 'pki'),
      apiServer: { certSANs: ['127.0.0.1'] },
      etcd: { local: { dataDir: join(dir, 'unused') } },
    },
  ]
  const config = join(dir, 'kubeadm.yaml')
  writeFileSync(config, documents.map((document) => JSON.stringify(document)).join('\n---\n'))
  const phase = (...args: string[]) => run('init', 'phase', ...args, `--config=${config}`)
  phase('certs', 'all')
  phase('kubeconfig', 'super-admin', `--kubeconfig-dir=${dir}`)
  phase('kubeconfig', 'controller-manager', `--kubeconfig-dir=${dir}`)
  // Without --dry-run, kubeadm would write the manifests to /etc/kubernetes.
  phase('etcd', 'local', '--dry-run')
  phase('control-plane', 'all', '--dry-run')

  const admin = parse(String(read('super-admin.conf'))).users[0].user
  return {
    flags(component, overrides) {
      const manifest = parse(String(read(`manifests/${component}.yaml`)))
      const [, ...flags]: string[] = manifest.spec.containers[0].command
      return [
        ...flags.filter((flag) => !(flag.replace(/^--|=.*/g, '') in overrides)),
        ...Object.entries(overrides).map(([name, value]) => `--${name}=${value}`),
      ]
    },
    controllerManagerKubeconfig: join(dir, 'controller-manager.conf'),
    adminTls: {
      ca: read('pki/ca.crt'),
      cert: Buffer.from(admin['client-certificate-data'], 'base64'),
      key: Buffer.from(admin['client-key-data'], 'base64'),
    },
    storeTls: {
      ca: read('pki/etcd/ca.crt'),
      cert: read('pki/etcd/healthcheck-client.crt'),
      key: read('pki/etcd/healthcheck-client.key'),
    },
  }
}
