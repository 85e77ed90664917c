/**
 * The landing page's frontmatter, for VitePress's home layout. It is kept out of `home.md` because
 * Biome's Markdown formatter does not preserve YAML frontmatter.
 */
export const HOME_FRONTMATTER = {
  layout: 'home',
  hero: {
    name: 'Quorate',
    text: 'Strong consistency for Cloudflare Workers',
    tagline:
      'A key-value store for configuration, feature flags and locks, replicated across regions on Durable Objects.',
    actions: [
      { theme: 'brand', text: 'Get started', link: '/docs/getting-started/tutorial' },
      { theme: 'alt', text: 'Use it in a Worker', link: '/docs/getting-started/workers' },
      { theme: 'alt', text: 'Compare', link: '/docs/getting-started/comparison' },
    ],
  },
  features: [
    {
      title: 'Strongly consistent',
      details:
        'By default, a read sees every write that completed before it started, in any region.',
      link: '/docs/reference/consistency',
    },
    {
      title: 'Survives a region outage',
      details: 'Three replicas run Raft. If one region fails, the other two keep serving requests.',
      link: '/docs/getting-started/concepts',
    },
    {
      title: 'Scales to zero',
      details: 'An idle cluster hibernates. Watches stay connected, and you pay only for storage.',
      link: '/docs/reference/pricing',
    },
    {
      title: 'Locks and leader election',
      details: 'Coordinate Workers with leases, fencing tokens and compare-and-swap transactions.',
      link: '/docs/guides/locks',
    },
    {
      title: 'Local reads, confirmed changes',
      details:
        'Serve typed configuration from memory, and learn when a change is in effect everywhere.',
      link: '/docs/guides/configuration',
    },
    {
      title: 'Compatible with etcd',
      details:
        'Quorate implements the etcd v3 API. etcdctl and gRPC clients connect through a proxy.',
      link: '/docs/guides/etcd-clients',
    },
  ],
}
