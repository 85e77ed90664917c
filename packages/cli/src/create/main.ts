#!/usr/bin/env node
/** The entry point of the create-quorate package, which contains only `quorate create`. */
import { Command } from 'commander'
import { register } from '../commands/create.ts'
import { reportError } from '../errors.ts'

const program = new Command('quorate')
register(program)
await program.parseAsync(['create', ...process.argv.slice(2)], { from: 'user' }).catch(reportError)
