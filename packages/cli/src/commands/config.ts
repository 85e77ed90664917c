/** The commands for configuration as `q.config` reads it: one key per field, each holding JSON. */
import { type Command, Option } from 'commander'
import { get } from '../config/get.ts'
import { publish } from '../config/publish.ts'
import { pull } from '../config/pull.ts'
import { diff, push } from '../config/push.ts'
import { rollback } from '../config/rollback.ts'
import { set } from '../config/set.ts'
import { checkPrefix } from '../config/stored.ts'
import { example, prose } from '../help.ts'
import { messageOption } from '../message-option.ts'
import { parseInteger } from '../ranges.ts'
import { addSettleOption } from '../settle.ts'
import { addHistoryOptions, showHistory } from './history.ts'

/** Adds a subcommand whose first argument is the prefix. */
type Define = (name: string, description: string, ...examples: string[]) => Command

const FILE = "JSON or YAML file, or - for stdin (default: the definition's values file)"

export function register(program: Command): void {
  const config = program
    .command('config')
    .description('Read, change and review typed configuration.')
  const define: Define = (name, description, ...examples) =>
    example(config.command(name), ...examples.map((args) => `quorate config ${name} ${args}`))
      .description(prose(description))
      .argument('<prefix>', 'prefix of the configuration, such as shop/')

  example(config.command('get'), 'quorate config get', 'quorate config get shop/ -w json')
    .description(
      prose(`Show the fields of a configuration, or list the configurations.

For a field that is invalid or not set, it shows what the app serves, if it finds quorate.config.ts.`),
    )
    .argument('[prefix]', 'prefix of the configuration, such as shop/')
    .argument('[field]', 'print only the value of this field')
    .action(get)
  addSettleOption(
    define(
      'set',
      `Change fields in one transaction.

A string field takes the text as it is, and any other field takes JSON. The validators in
quorate.config.ts check the named fields, or else the published schema does. If a value is rejected,
or if neither exists, nothing is written.`,
      'shop/ banner="Summer sale" sale=true -m "Start the sale" --settle',
      'shop/ --reset discount',
    ),
  )
    .argument('[field=value...]', 'fields to set')
    .addOption(resetOption())
    .addOption(messageOption())
    .addOption(verifyOption())
    .action(set)
  registerHistory(define)
  registerFiles(define)
  example(
    config.command('publish'),
    'quorate config publish',
    'quorate config publish -- wrangler deploy --env staging',
    'quorate config publish shop/ --dry-run',
    'quorate config publish shop/ shop.schema.json',
  )
    .description(
      prose(`Publish the schemas in quorate.config.ts, so that the cluster rejects invalid values.

It shows the fields that change, and names those that the cluster cannot check fully. It fails if a
stored value is invalid. A configuration that is new to the cluster first gets the values of its
values file. Valibot needs the package @valibot/to-json-schema.

A command after "--" runs once the schemas are published. The target is then the deployment that the
command's --env names, or else the top level's, and never the local cluster. If the command has
--dry-run, only the definitions are checked, and no login is needed.`),
    )
    .usage('[options] [prefix] [file] [-- command...]')
    .allowExcessArguments()
    .argument('[prefix]', 'prefix of one configuration, such as shop/ (default: all)')
    .argument('[file]', 'JSON Schema file to publish instead of the definition')
    .option('--dry-run', 'check the schema and show the changes without publishing it')
    .addOption(messageOption())
    .action(publish)
}

function registerHistory(define: Define): void {
  addHistoryOptions(
    define('history', 'Show who changed a configuration, when and why.', 'shop/ --diff'),
  ).action((prefix: string, options: object, command: Command) => {
    checkPrefix(prefix)
    return showHistory(prefix, { ...options, prefix: true }, command)
  })
  addSettleOption(
    define(
      'rollback',
      `Restore the fields to an earlier revision, in one transaction.

It fails if a restored field is invalid. It leaves alone nested keys, retired fields, and fields
that had a lease at that revision.`,
      'shop/ --to 17 -m "Broke the checkout" --settle',
    ),
  )
    .requiredOption('--to <revision>', 'revision to restore; see "config history"', parseInteger)
    .option('--dry-run', 'show the changes without making them')
    .option('-y, --yes', 'skip the preview and confirmation that a terminal shows')
    .addOption(messageOption())
    .addOption(verifyOption())
    .action(rollback)
}

function registerFiles(define: Define): void {
  define(
    'pull',
    'Write the stored fields to the values file, and keep its unpushed edits.',
    'shop/',
    'shop/ shop.yaml',
  )
    .argument(
      '[file]',
      "JSON or YAML file, or - for stdout (default: the definition's values file, or else stdout)",
    )
    .addOption(fieldsOption('--overwrite <field>', "replace the file's edit with the stored value"))
    .action(pull)
  define('diff', 'Show what a push would change. Exits with 1 if anything differs.', 'shop/')
    .argument('[file]', FILE)
    .addOption(overwriteOption())
    .action(diff)
  addSettleOption(
    define(
      'push',
      `Make a configuration match a file, in one transaction. Fields that are not in the file are reset.

It fails if it would replace a value that no push has written. Pushes are recorded in the key
_quorate/pushes/PREFIX. A terminal shows the diff and asks for confirmation. Elsewhere, pass --yes.`,
      'shop/ --yes -m "Release 12"',
      'shop/ --overwrite checkout',
    ),
  )
    .argument('[file]', FILE)
    .addOption(overwriteOption())
    .option('--dry-run', 'check the push and show its changes without making them')
    .option('-y, --yes', 'push without a confirmation')
    .addOption(messageOption())
    .action(push)
}

function resetOption(): Option {
  return fieldsOption('--reset <field>', 'delete the key, so that the default applies')
}

function overwriteOption(): Option {
  return fieldsOption('--overwrite <field>', 'replace a value that no push wrote')
}

function fieldsOption(flags: string, description: string): Option {
  const option = new Option(flags, `${description} (repeatable)`)
  return option.argParser((name, names: string[] = []) => [...names, name])
}

function verifyOption(): Option {
  return new Option('--no-verify', 'skip the local checks; the cluster still checks its schema')
}
