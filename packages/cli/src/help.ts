import type { Command } from 'commander'

/** Appends usage examples to the help of a command. */
export function example(command: Command, ...lines: readonly string[]): Command {
  return command.addHelpText('after', `\nExample:\n${lines.map((line) => `  ${line}`).join('\n')}`)
}

/** Joins the lines of each paragraph, so that the help can wrap them to the terminal's width. */
export function prose(text: string): string {
  return text.replace(/(\S)\n(?=\S)/g, '$1 ')
}
