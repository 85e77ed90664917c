/** The frontmatter that turns the README into the landing page, with VitePress's home layout. */
export const HOME_FRONTMATTER = {
  layout: 'home',
  hero: {
    name: 'Quorate',
    text: 'Configuration that stays up',
    tagline: 'For Cloudflare Workers, through an outage, a typo or a bad change.',
    image: { src: '/docs/ui-config.png', alt: "An app's configuration in the dashboard" },
    actions: [
      { theme: 'brand', text: 'Get started', link: '/docs/getting-started/tutorial' },
      { theme: 'alt', text: 'Compare', link: '/docs/getting-started/comparison' },
    ],
  },
}
