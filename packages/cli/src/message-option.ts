import { Option } from 'commander'

/** The `--message` option of the commands that create a revision. */
export function messageOption(): Option {
  return new Option('-m, --message <text>', 'a message to show in "quorate history"')
}
