/** The site's sidebar, in reading order. Paths are relative to the repository root. */
export const CONTENTS: readonly { readonly title: string; readonly pages: readonly string[] }[] = [
  {
    title: 'Getting started',
    pages: [
      'docs/getting-started/quickstart.md',
      'docs/getting-started/workers.md',
      'docs/getting-started/concepts.md',
      'docs/getting-started/comparison.md',
    ],
  },
  {
    title: 'Guides',
    pages: [
      'docs/guides/testing.md',
      'docs/guides/local-development.md',
      'docs/guides/dashboard.md',
      'docs/guides/deploying.md',
      'docs/guides/self-hosting.md',
      'docs/guides/security.md',
      'docs/guides/operations.md',
      'docs/guides/backup.md',
      'docs/guides/troubleshooting.md',
      'docs/guides/etcd-clients.md',
      'docs/guides/migrating-from-etcd.md',
      'examples/README.md',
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
      'docs/reference/session-protocol.md',
    ],
  },
  {
    title: 'Internals',
    pages: [
      'docs/internals/architecture.md',
      'docs/internals/end-to-end.md',
      'docs/internals/verification.md',
      'bench/README.md',
      'CONTRIBUTING.md',
    ],
  },
]
