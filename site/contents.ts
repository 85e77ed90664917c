/**
 * The pages, grouped by job and in reading order, for the site's sidebar and the README's list. Paths
 * are relative to the repository root. After a change, run `npm run generate`.
 */
export const CONTENTS: readonly { readonly title: string; readonly pages: readonly string[] }[] = [
  {
    title: 'Get started',
    pages: [
      'docs/getting-started/tutorial.md',
      'docs/getting-started/installation.md',
      'docs/getting-started/workers.md',
      'docs/guides/frameworks.md',
      'docs/getting-started/concepts.md',
      'docs/getting-started/comparison.md',
    ],
  },
  {
    title: 'Store and coordinate',
    pages: [
      'docs/guides/key-value.md',
      'docs/guides/watches.md',
      'docs/guides/locks.md',
      'docs/guides/leader-election.md',
      'docs/guides/service-discovery.md',
      'docs/guides/etcd-clients.md',
      'docs/guides/kubernetes.md',
    ],
  },
  {
    title: 'Configure an app',
    pages: [
      'docs/guides/configuration.md',
      'docs/guides/feature-flags.md',
      'docs/guides/dashboard.md',
    ],
  },
  {
    title: 'Develop and test',
    pages: ['docs/guides/local-development.md', 'docs/guides/testing.md', 'examples/README.md'],
  },
  {
    title: 'Deploy',
    pages: [
      'docs/guides/deploying.md',
      'docs/guides/environments.md',
      'docs/guides/security.md',
      'docs/guides/production.md',
      'docs/guides/self-hosting.md',
    ],
  },
  {
    title: 'Operate',
    pages: [
      'docs/guides/operations.md',
      'docs/guides/backup.md',
      'docs/guides/upgrading.md',
      'docs/guides/troubleshooting.md',
    ],
  },
  {
    title: 'Reference',
    pages: [
      'docs/reference/client.md',
      'docs/reference/client-api.md',
      'docs/reference/cli.md',
      'docs/reference/http.md',
      'docs/reference/consistency.md',
      'docs/reference/errors.md',
      'docs/reference/limits.md',
      'docs/reference/pricing.md',
      'docs/reference/metrics.md',
      'docs/reference/etcd-differences.md',
    ],
  },
  {
    title: 'Internals',
    pages: [
      'docs/internals/architecture.md',
      'docs/internals/raft.md',
      'docs/internals/storage.md',
      'docs/internals/reads-and-writes.md',
      'docs/internals/watches.md',
      'docs/internals/leases.md',
      'docs/internals/sleep.md',
      'docs/internals/settle.md',
      'docs/internals/schemas.md',
      'docs/internals/membership.md',
      'docs/internals/edge.md',
      'docs/internals/memory.md',
      'docs/internals/auth.md',
      'docs/internals/snapshots.md',
      'docs/internals/end-to-end.md',
      'docs/internals/verification.md',
      'bench/README.md',
      'docs/internals/glossary.md',
      'CONTRIBUTING.md',
      'docs/internals/adding-an-rpc.md',
      'docs/internals/releases.md',
    ],
  },
]
