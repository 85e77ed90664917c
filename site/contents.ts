/** What the site has, in the order in which one would read it. Files of the repository. */
export const CONTENTS: readonly { readonly title: string; readonly pages: readonly string[] }[] = [
  {
    title: 'Begin',
    pages: [
      'docs/getting-started/quickstart.md',
      'docs/getting-started/concepts.md',
      'docs/getting-started/comparison.md',
      'docs/guides/migrating-from-etcd.md',
    ],
  },
  {
    title: 'Build',
    pages: [
      'docs/reference/client.md',
      'docs/getting-started/workers.md',
      'docs/guides/testing.md',
      'examples/README.md',
    ],
  },
  {
    title: 'Run',
    pages: [
      'docs/guides/local-development.md',
      'docs/guides/deploying.md',
      'docs/guides/self-hosting.md',
      'docs/guides/security.md',
      'docs/guides/operations.md',
      'docs/guides/backup.md',
      'docs/reference/metrics.md',
      'docs/guides/dashboard.md',
      'docs/reference/pricing.md',
    ],
  },
  {
    title: 'Look up',
    pages: [
      'docs/reference/cli.md',
      'docs/reference/client-api.md',
      'docs/reference/http.md',
      'docs/reference/session-protocol.md',
      'docs/guides/etcd-clients.md',
      'docs/reference/errors.md',
      'docs/reference/limits.md',
      'docs/reference/etcd-differences.md',
    ],
  },
  {
    title: 'Look inside',
    pages: [
      'docs/internals/architecture.md',
      'docs/internals/end-to-end.md',
      'docs/internals/verification.md',
      'bench/README.md',
      'CONTRIBUTING.md',
    ],
  },
]
