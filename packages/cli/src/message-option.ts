import { Option } from 'commander'

/** The `--message` option of the commands that create a revision. */
export function messageOption(): Option {
  return new Option('-m, --message <text>', 'say why; shown by "quorate history"')
}
