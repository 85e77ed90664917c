/** Checks where the members run. */
import { type Check, outcome, pause } from './check.ts'

/** A member looks up its data center in the background, which may take a moment. */
const LOOKUP_MS = 2000

export const checkPlacement: Check = async ({ cluster, signal }) => {
  await cluster.leader(signal)
  let vitals = await cluster.vitals(signal)
  if (vitals.some(({ colo }) => colo === '')) {
    await pause(LOOKUP_MS, signal)
    vitals = await cluster.vitals(signal)
  }
  const { regions, replicas, jurisdiction } = cluster.placement
  const members = vitals.map(({ name, colo }, i) => {
    return {
      name,
      region: [...regions, ...replicas][i],
      colo: /^[A-Z]{3}$/.test(colo) ? colo : null,
    }
  })
  const summary = members
    .map(({ name, region, colo }) => `${name} in ${region}${colo === null ? '' : ` (${colo})`}`)
    .join(', ')
  const figures = { jurisdiction, members }
  const colos = members.flatMap(({ colo }) => colo ?? [])
  const voters = members.slice(0, regions.length)
  const critical = colos.find((colo) => {
    const count = voters.filter((voter) => voter.colo === colo).length
    return count > 1 && count * 2 >= voters.length
  })
  if (critical !== undefined)
    return outcome(summary, figures, `an outage of ${critical} would stop the cluster`)
  if (colos.length === members.length) return outcome(summary, figures, false)
  const known = `${colos.length} of ${members.length} members report a data center`
  return { status: 'unknown', summary: `${summary}; ${known}`, figures }
}
