/** The part of the setup that wraps the commands in the scripts of package.json. */
import { join } from 'node:path'
import { type Config, configFile, setInJSON } from '../project/config.ts'
import { isRemoteDev } from '../project/local.ts'
import { type App, deployedEnvironments, deployScript, toolConfig } from './app.ts'
import type { Changes } from './edit.ts'

interface Rule {
  /** The script that every app should have. */
  readonly name: string
  /** The scripts that are wrapped. */
  readonly names: RegExp
  /** The commands that are wrapped, as a regular expression. */
  readonly commands: string
  /** What goes before such a command. */
  readonly wrapper: string
  /** The script for an app that has none. Undefined if it is not known. */
  readonly initial: string | undefined
}

/** The command that publishes a project's definitions. */
export const PUBLISH = 'quorate config publish'

/** A command starts the script or follows an operator, and may have variables before it. */
const START = String.raw`(?<=^|&&|;)(\s*(?:\w+=\S*\s+)*)`
const NPX = '(?:npx |bunx )?'
const QUOTED = /"(?:\\.|[^"\\])*"|'[^']*'/g
/** The wrapper would not act on the same Worker and environment as a command with these. */
const BEFORE = /\bcd\s|\bCLOUDFLARE_ENV=|\s--mode\b/
const AFTER = /^[^&;|]*\s(-c|--config|--cwd|--name)\b/

export function planScripts(app: App, config: Config, hasDefinition: boolean): Changes {
  const { manifest, dir } = app
  // The CLI reads only the configuration that Wrangler finds by itself.
  const canEdit = manifest !== undefined && configFile(dir) === config.file
  const remote = Object.keys(app.scripts).filter((name) => isRemoteDev(app.scripts[name] ?? ''))
  const notes = remote.map(
    (name) =>
      `The script "${name}" has --remote, so it uses the deployed cluster. For a local one, remove that flag and run this again.`,
  )
  let after = manifest ?? ''
  const deploy = deployRule(app, config)
  for (const rule of [...devRules(app), ...(hasDefinition ? [deploy] : [])]) {
    const scripts = Object.entries({ [rule.name]: rule.initial, ...app.scripts })
    const planned = scripts.flatMap(([name, text]) =>
      rule.names.test(name) && text !== undefined && !remote.includes(name)
        ? [{ name, text: canEdit ? wrap(text, rule) : text }]
        : [],
    )
    const isWrapped = ({ text }: { readonly text: string }) =>
      text.includes(rule.wrapper.replace(' --', ''))
    for (const { name, text } of planned.filter(isWrapped))
      if (text !== app.scripts[name]) after = setInJSON(after, ['scripts', name], text)
    const skipped = planned
      .filter((script) => !isWrapped(script) && script.text.match(rule.commands))
      .map(({ name }) => name)
    if (skipped.length === 0 && !planned.some(isWrapped)) skipped.push(rule.name)
    for (const name of skipped.filter((name) => !remote.includes(name)))
      notes.push(
        `${name in app.scripts ? 'Edit' : 'Add'} the script "${name}" yourself. Put "${rule.wrapper}" before the command that ${rule.name === 'dev' ? 'starts' : 'deploys'} the Worker.`,
      )
  }
  // Without a definition there is nothing to publish, so any deploy script will do.
  if (!hasDefinition && !('deploy' in app.scripts) && !hasOwnDeployScripts(app, config)) {
    if (canEdit && deploy.initial) after = setInJSON(after, ['scripts', 'deploy'], deploy.initial)
    else notes.push('Add the script "deploy" yourself, with the commands that deploy the Worker.')
  }
  const file = join(dir, 'package.json')
  return { edits: canEdit && after !== manifest ? [{ file, before: manifest, after }] : [], notes }
}

function devRules(app: App): Rule[] {
  const configs = ['vite', 'astro'].flatMap((tool) => toolConfig(app, tool) ?? [])
  // The plugin starts a cluster.
  if (configs.some((text) => text.includes('quorate/vite'))) return []
  const servers =
    '(?:wrangler|next|react-router) dev|(?:astro|opennextjs-cloudflare) (?:dev|preview)'
  return [
    {
      name: 'dev',
      names: /^(dev|start|preview)(:|$)/,
      commands: String.raw`${NPX}(?:${servers}|vite(?= *$| +(?:-|dev\b|preview\b)))`,
      wrapper: 'quorate dev --',
      initial: 'build' in app.scripts ? undefined : 'wrangler dev',
    },
  ]
}

function hasOwnDeployScripts(app: App, config: Config): boolean {
  return deployedEnvironments(config).every((name) => deployScript(app, name))
}

function deployRule(app: App, config: Config): Rule {
  // A new script would lack the flags of the app's own ones.
  const hasOwn = hasOwnDeployScripts(app, config)
  return {
    name: 'deploy',
    names: /^deploy(:|$)/,
    commands: `${NPX}(?:wrangler|opennextjs-cloudflare) deploy`,
    wrapper: `${PUBLISH} --`,
    initial: hasOwn || 'build' in app.scripts ? undefined : 'wrangler deploy',
  }
}

/** Only inserts words before a command, so the script keeps its structure. */
function wrap(script: string, { commands, wrapper }: Rule): string {
  const masked = script.replace(QUOTED, (quoted) => '_'.repeat(quoted.length))
  const pattern = new RegExp(`${START}(${commands})(?![\\w-])`, 'g')
  return [...masked.matchAll(pattern)].reduceRight((text, match) => {
    const { index, 1: variables = '', 2: command = '' } = match
    const start = index + variables.length
    const end = start + command.length
    if (BEFORE.test(script.slice(0, index)) || AFTER.test(masked.slice(end))) return text
    // The cluster would take the app's PORT, and a list option would take the next argument.
    const before = /\bPORT=/.test(variables) ? wrapper.replace('dev', 'dev --port 2379') : wrapper
    return `${text.slice(0, start)}${before} ${text.slice(start)}`
  }, script)
}
