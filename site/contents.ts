/** What the site has, in the order in which one would read it. Files of the repository. */
export const CONTENTS: readonly { readonly title: string; readonly pages: readonly string[] }[] = [
  {
    title: 'Begin',
    pages: ['docs/start.md', 'docs/concepts.md', 'docs/fit.md', 'docs/moving.md'],
  },
  {
    title: 'Build',
    pages: ['docs/client.md', 'docs/workers.md', 'docs/testing.md', 'examples/README.md'],
  },
  {
    title: 'Run',
    pages: [
      'docs/local.md',
      'docs/deploy.md',
      'docs/own-machines.md',
      'docs/security.md',
      'docs/operations.md',
      'docs/backup.md',
      'docs/metrics.md',
      'docs/ui.md',
      'docs/cost.md',
    ],
  },
  {
    title: 'Look up',
    pages: [
      'docs/cli.md',
      'docs/api.md',
      'docs/http.md',
      'docs/session.md',
      'docs/grpc.md',
      'docs/errors.md',
      'docs/limits.md',
      'docs/differences.md',
    ],
  },
  {
    title: 'Look inside',
    pages: [
      'docs/design.md',
      'docs/end-to-end.md',
      'docs/tested.md',
      'bench/README.md',
      'CONTRIBUTING.md',
    ],
  },
]
