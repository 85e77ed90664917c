/** The frontmatter that turns the README into the landing page, with VitePress's home layout. */
export const HOME_FRONTMATTER = {
  layout: 'home',
  hero: {
    name: 'Quorate',
    text: 'etcd for Cloudflare Workers',
    tagline: 'A strongly consistent key-value store, and typed configuration that stays up.',
    image: { src: '/docs/ui-config.png', alt: "An app's configuration in the dashboard" },
    actions: [
      { theme: 'brand', text: 'Use the store', link: '/docs/guides/key-value' },
      { theme: 'brand', text: 'Configure an app', link: '/docs/getting-started/tutorial' },
    ],
  },
}
