/** The regions that a member can be placed in: the location hints of Durable Objects. */

export interface Region {
  readonly title: string
  /** The approximate center of the region. */
  readonly at: readonly [latitude: number, longitude: number]
}

export const REGIONS: Readonly<Record<string, Region>> = {
  wnam: { title: 'Western North America', at: [39, -120] },
  enam: { title: 'Eastern North America', at: [39, -79] },
  sam: { title: 'South America', at: [-20, -50] },
  weur: { title: 'Western Europe', at: [49, 3] },
  eeur: { title: 'Eastern Europe', at: [50, 23] },
  apac: { title: 'Asia-Pacific', at: [14, 106] },
  'apac-ne': { title: 'Northeast Asia-Pacific', at: [36, 138] },
  'apac-se': { title: 'Southeast Asia-Pacific', at: [1, 104] },
  oc: { title: 'Oceania', at: [-33, 149] },
  afr: { title: 'Africa', at: [-2, 22] },
  me: { title: 'Middle East', at: [25, 51] },
}
