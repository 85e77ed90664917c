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
      write({ bash, zsh, fish }[shell](commandNodes(await loadAll())))
    })
  example(command, 'quorate completion bash > /etc/bash_completion.d/quorate')
}

interface Word {
  readonly text: string
  readonly summary: string
}

/**
 * A command and the words that may follow it. `path` lists the command names, each preceded by a
 * space, as in ` lease grant`. It is empty for the root command.
 */
interface CommandNode {
  readonly path: string
  readonly commands: readonly Word[]
  readonly options: readonly Option[]
}

function commandNodes(command: Command, path = ''): [CommandNode, ...CommandNode[]] {
  const commands = command.commands.map((child) => ({
    text: child.name(),
    summary: child.description().split('\n')[0] ?? '',
  }))
  const children = command.commands.flatMap((child) =>
    commandNodes(child, `${path} ${child.name()}`),
  )
  return [{ path, commands, options: command.options }, ...children]
}

function flagsOf(options: readonly Option[]): Word[] {
  return options.map(({ long, description }) => ({ text: long ?? '', summary: description }))
}

/** Returns a shell `case` statement that descends to the command being completed. */
function walk(nodes: readonly CommandNode[]): string {
  const paths = nodes.slice(1).map(({ path }) => `"${path}"`)
  return `case "$at $word" in ${paths.join('|')}) at="$at $word" ;; esac`
}

function bash([program, ...nodes]: [CommandNode, ...CommandNode[]]): string {
  const names = (all: readonly Word[]) => all.map(({ text }) => text).join(' ')
  const cases = [{ ...program, options: [] }, ...nodes].map(
    ({ path, commands, options }) =>
      `    "${path}") words="${names([...commands, ...flagsOf(options)])}" ;;`,
  )
  return `_quorate() {
  local at= word words=
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    ${walk([program, ...nodes])}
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

function zsh([program, ...nodes]: [CommandNode, ...CommandNode[]]): string {
  const list = (all: readonly Word[]) =>
    all.map(({ text, summary }) => quoted(`${text}:${summary}`)).join(' ')
  const cases = [{ ...program, options: [] }, ...nodes].map(
    ({ path, commands, options }) =>
      `    "${path}") all=(${list([...commands, ...flagsOf(options)])}) ;;`,
  )
  return `#compdef quorate
_quorate() {
  local at= word
  local -a all
  for word in "\${(@)words[2,CURRENT-1]}"; do
    ${walk([program, ...nodes])}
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

function fish([program, ...nodes]: [CommandNode, ...CommandNode[]]): string {
  const flag = ({ long, required, description }: Option) =>
    `-l ${long?.slice(2)}${required ? ' -r' : ''} -d ${quoted(description)}`
  const lines = [{ ...program, options: [] }, ...nodes].flatMap(({ path, commands, options }) => {
    const seen = path
      .split(' ')
      .slice(1)
      .map((name) => `__fish_seen_subcommand_from ${name}`)
    const children = commands.map(({ text }) => text).join(' ')
    const here = children === '' ? [] : [`not __fish_seen_subcommand_from ${children}`]
    const when = quoted([...seen, ...here].join('; and '))
    return [
      ...commands.map(({ text, summary }) => `-f -n ${when} -a ${text} -d ${quoted(summary)}`),
      ...options.map((option) => `-n ${when} ${flag(option)}`),
    ]
  })
  const all = [...lines, ...program.options.map(flag)]
  return all.map((line) => `complete -c quorate ${line}\n`).join('')
}
