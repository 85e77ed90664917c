import type { Command } from 'commander'

/** Returns `text` as one word for a POSIX shell, in quotes if it needs them. */
export function shellWord(text: string): string {
  return /^[\w./:@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}

/** The flags that selected this run's environment. */
let targetFlags: readonly string[] = []

export function setTargetFlags(flags: readonly string[]): void {
  targetFlags = flags
}

/** Returns a command to suggest. Without this run's `--env`, it would act on the local cluster. */
export function suggest(args: string): string {
  return ['quorate', args, ...targetFlags.map(shellWord)].join(' ')
}

/** Returns the words of the program's command line, for a shell. It leaves out secrets. */
export function retype(program: Command | null | undefined): string[] {
  const rawArgs: readonly string[] = Object(program).rawArgs
  const words = rawArgs.flatMap((word) => /^(--[\w-]+)=(.*)$/s.exec(word)?.slice(1) ?? word)
  return words.flatMap((word, i) => {
    const flag = words[i - 1] ?? ''
    // The command then asks for the password.
    if (word === '--password' || flag === '--password') return []
    if (flag === '--user') return shellWord(word.replace(/:.*/s, ''))
    if (/^--(.*-token|api-key)$/.test(flag)) return '<token>'
    const [, name, text = ''] = /^(.*?)=(.*)$/s.exec(word) ?? []
    return name === undefined ? shellWord(word) : `${shellWord(name)}=${shellWord(text)}`
  })
}
