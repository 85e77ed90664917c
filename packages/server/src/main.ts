/** Runs the server from its sources, without the CLI: `main.ts cluster|member [flags]`. */
import { clusterCommand, clusterOptions, memberCommand } from './commands.ts'

const [command, ...args] = process.argv.slice(2)
if (command === 'cluster') {
  const options = clusterOptions(args)
  if (options !== null) await clusterCommand(options)
} else if (command === 'member') await memberCommand(args)
else throw new Error(`unknown command ${command}. Valid commands: cluster, member`)
