import { Argument, type Command, type Option } from 'commander'
import { example, prose } from '../help.ts'
import { write } from '../output/show.ts'

export function register(program: Command, loadAll: () => Promise<Command>): void {
  const command = program
    .command('completion')
    .description(
      prose(`Generate a shell completion script.

For bash, add "source <(quorate completion bash)" to ~/.bashrc. For zsh, add the equivalent line to
~/.zshrc after compinit. For fish, save the output as ~/.config/fish/completions/quorate.fish.`),
    )
    .addArgument(new Argument('<shell>').choices(['bash', 'zsh', 'fish']))
    .action(async (shell: 'bash' | 'zsh' | 'fish') => {
      write({ bash, zsh, fish }[shell](placesOf(await loadAll())))
    })
  example(command, 'quorate completion bash > /etc/bash_completion.d/quorate')
}

interface Word {
  readonly text: string
  readonly about: string
}

/**
 * A command and the words that may follow it. `path` is like ` lease grant`, or empty for the root.
 */
interface Place {
  readonly path: string
  readonly commands: readonly Word[]
  readonly options: readonly Option[]
}

function placesOf(command: Command, path = ''): [Place, ...Place[]] {
  const commands = command.commands.map((one) => ({
    text: one.name(),
    about: one.description().split('\n')[0] ?? '',
  }))
  const below = command.commands.flatMap((one) => placesOf(one, `${path} ${one.name()}`))
  return [{ path, commands, options: command.options }, ...below]
}

function flagsOf(options: readonly Option[]): Word[] {
  return options.map(({ long, description }) => ({ text: long ?? '', about: description }))
}

/** Returns a shell `case` statement that descends to the command being completed. */
function walk(places: readonly Place[]): string {
  const paths = places.slice(1).map(({ path }) => `"${path}"`)
  return `case "$at $word" in ${paths.join('|')}) at="$at $word" ;; esac`
}

function bash([program, ...places]: [Place, ...Place[]]): string {
  const names = (all: readonly Word[]) => all.map(({ text }) => text).join(' ')
  const cases = [{ ...program, options: [] }, ...places].map(
    ({ path, commands, options }) =>
      `    "${path}") words="${names([...commands, ...flagsOf(options)])}" ;;`,
  )
  return `_quorate() {
  local at= word words=
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    ${walk([program, ...places])}
  done
  case "$at" in
${cases.join('\n')}
  esac
  words="$words ${names(flagsOf(program.options))}"
  word="\${COMP_WORDS[COMP_CWORD]}"
  COMPREPLY=($(compgen -W "$words" -- "$word"))
  # Offer flags only if the word starts with a dash.
  [[ $word == -* ]] || COMPREPLY=(\${COMPREPLY[@]/#-*/})
}
complete -o default -F _quorate quorate
`
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}

function zsh([program, ...places]: [Place, ...Place[]]): string {
  const list = (all: readonly Word[]) =>
    all.map(({ text, about }) => quoted(`${text}:${about}`)).join(' ')
  const cases = [{ ...program, options: [] }, ...places].map(
    ({ path, commands, options }) =>
      `    "${path}") all=(${list([...commands, ...flagsOf(options)])}) ;;`,
  )
  return `#compdef quorate
_quorate() {
  local at= word
  local -a all
  for word in "\${(@)words[2,CURRENT-1]}"; do
    ${walk([program, ...places])}
  done
  case "$at" in
${cases.join('\n')}
  esac
  all+=(${list(flagsOf(program.options))})
  # Offer flags only if the word starts with a dash.
  [[ $words[CURRENT] == -* ]] || all=(\${all:#-*})
  _describe quorate all || _files
}
# Works both when sourced and when autoloaded from fpath.
if [ "$funcstack[1]" = _quorate ]; then _quorate "$@"; else compdef _quorate quorate; fi
`
}

function fish([program, ...places]: [Place, ...Place[]]): string {
  const flag = ({ long, required, description }: Option) =>
    `-l ${long?.slice(2)}${required ? ' -r' : ''} -d ${quoted(description)}`
  const lines = [{ ...program, options: [] }, ...places].flatMap(({ path, commands, options }) => {
    const seen = path
      .split(' ')
      .slice(1)
      .map((name) => `__fish_seen_subcommand_from ${name}`)
    const below = commands.map(({ text }) => text).join(' ')
    const here = below === '' ? [] : [`not __fish_seen_subcommand_from ${below}`]
    const when = quoted([...seen, ...here].join('; and '))
    return [
      ...commands.map(({ text, about }) => `-f -n ${when} -a ${text} -d ${quoted(about)}`),
      ...options.map((option) => `-n ${when} ${flag(option)}`),
    ]
  })
  const all = [...lines, ...program.options.map(flag)]
  return all.map((line) => `complete -c quorate ${line}\n`).join('')
}
