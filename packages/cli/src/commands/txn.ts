import {
  type Compare,
  type Input,
  type RangeResponse,
  type RequestOp,
  ResponseOp,
  Txn,
  TxnResponse,
} from '@quorate/client/rpc'
import { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { splitWords, stdinLines, unquote } from '../input.ts'
import { messageOption } from '../message-option.ts'
import { headerFields } from '../output/entries.ts'
import { toGoStruct } from '../output/json.ts'
import { reply } from '../output/message.ts'
import { write } from '../output/show.ts'
import { parseHexId } from '../ranges.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'
import { defineDel, delOutput, delRequest } from './del.ts'
import { defineGet, getRequest, rangeResponse } from './get.ts'
import { defineIncrement, incrementOutput, incrementRequest } from './increment.ts'
import { definePut, putOutput, putRequest } from './put.ts'

interface TxnOptions extends SettleOption {
  readonly interactive?: boolean
  readonly message?: string
}

export function register(program: Command): void {
  const command = addSettleOption(program.command('txn'))
    .description(
      prose(`Run several requests in one atomic transaction.

Reads three sections from stdin, each ending with an empty line: the comparisons, the requests (put,
get, del, increment) to run if all comparisons are true, and the requests to run otherwise.

A comparison looks like value("KEY") = "TEXT". The targets are version, create, mod, value and
lease. The operators are =, !=, > and <.`),
    )
    .option('-i, --interactive', 'prompt for each section')
    .addOption(messageOption())
    .action(async (options: TxnOptions) => {
      const prompt = (what: string) => options.interactive && write(`${what}\n`)
      const lines = stdinLines()[Symbol.asyncIterator]()
      const { hex, writeOut } = globalsOf(command)
      const parseOp = (line: string) => parseRequestOp(line, writeOut !== 'simple')
      prompt('compares:')
      const compare = (await readSection(lines)).map(parseCompare)
      prompt('success requests (get, put, del):')
      const success = (await readSection(lines)).map(parseOp)
      prompt('failure requests (get, put, del):')
      const failure = (await readSection(lines)).map(parseOp)
      await lines.return?.()
      const client = await connect(command)
      const request = { compare, success, failure, quorate_message: options.message }
      const response = await client.call(Txn, request)
      const outputs = response.responses.map((op) => outputOf(op, hex))
      reply(command, TxnResponse, response, {
        simple: () => [
          response.succeeded ? 'SUCCESS\n' : 'FAILURE\n',
          ...outputs.flatMap(({ simple }) => ['\n', ...simple()]),
        ],
        // etcdctl's JSON wraps each response in another object.
        json: () => {
          const { responses, ...rest } = toGoStruct(TxnResponse, response)
          const list = responses as readonly object[] | undefined
          return { ...rest, responses: list?.map((item) => ({ Response: item })) }
        },
        rows: () => response.responses.map((item) => toGoStruct(ResponseOp, item)),
        fields: () =>
          [
            `${headerFields(response.header, hex)}"Succeeded" : ${response.succeeded}\n`,
            ...outputs.map(({ fields }) => fields()),
          ].join(''),
      })
      await settleIfRequested(client, options, response)
    })
  example(command, `printf 'mod("foo") > "0"\\n\\nput foo new\\n\\nget foo\\n\\n' | quorate txn`)
}

/** Reads lines up to the next empty line. */
async function readSection(lines: AsyncIterator<string>): Promise<string[]> {
  const section: string[] = []
  for (;;) {
    const { done, value } = await lines.next()
    if (done)
      throw badInput(
        'unexpected end of input: each of the three sections must end with an empty line',
      )
    const line = value.trim()
    if (line === '') return section
    section.push(line)
  }
}

function badInput(message: string): CommandError {
  return new CommandError(message, EXIT.badInput)
}

const CONDITION = /^(\w+)\(("(?:[^"\\]|\\.)*")\)\s*(!?=|[<>])\s*("(?:[^"\\]|\\.)*")$/
const RESULTS = { '=': 'EQUAL', '!=': 'NOT_EQUAL', '>': 'GREATER', '<': 'LESS' } as const

/** Parses a comparison such as `mod("foo") > "7"`. */
export function parseCompare(line: string): Input<Compare> {
  const [, target = '', key = '', sign, text = ''] = CONDITION.exec(line) ?? []
  const value = unquote(text)
  const number = () => {
    if (/^-?\d+$/.test(value)) return BigInt(value)
    throw badInput(`invalid number ${text} in ${line}`)
  }
  const compare = { key: Buffer.from(unquote(key)), result: RESULTS[sign as keyof typeof RESULTS] }
  switch (target) {
    case 'ver':
    case 'version':
      return { ...compare, target: 'VERSION', version: number() }
    case 'c':
    case 'create':
      return { ...compare, target: 'CREATE', create_revision: number() }
    case 'm':
    case 'mod':
      return { ...compare, target: 'MOD', mod_revision: number() }
    case 'val':
    case 'value':
      return { ...compare, target: 'VALUE', value: Buffer.from(value) }
    case 'lease':
      return { ...compare, target: 'LEASE', lease: parseHexId(value) }
    default:
      throw badInput(`invalid comparison: ${line}. Example: value("foo") = "bar"`)
  }
}

/** Parses a request such as `put foo bar`, which takes the same flags as the command. */
export function parseRequestOp(line: string, showsCount = true): Input<RequestOp> {
  let request: Input<RequestOp> | undefined
  const lines = new Command().exitOverride().configureOutput({ outputError: () => {} })
  const command = (name: string) => lines.command(name).copyInheritedSettings(lines)
  definePut(command('put')).action((key: string, value: string | undefined, options) => {
    if (value === undefined && !options.ignoreValue) throw badInput(`missing value: ${line}`)
    request = { request_put: putRequest(key, value ?? '', options) }
  })
  defineGet(command('get')).action((key: string, end: string | undefined, options) => {
    request = { request_range: getRequest(key, end, options, showsCount) }
  })
  defineDel(command('del')).action((key: string, end: string | undefined, options) => {
    request = { request_delete_range: delRequest(key, end, options) }
  })
  defineIncrement(command('increment')).action((key: string, by: bigint | undefined, options) => {
    request = { quorate_increment: incrementRequest(key, by, options) }
  })
  try {
    lines.parse(splitWords(line), { from: 'user' })
  } catch (error) {
    throw error instanceof CommandError ? error : badInput(`${line}: ${(error as Error).message}`)
  }
  if (request === undefined)
    throw badInput(`invalid request: ${line}. Expected put, get, del or increment.`)
  return request
}

function outputOf(op: ResponseOp, hex?: boolean) {
  if (op.response_put) return putOutput(op.response_put, hex)
  if (op.response_delete_range) return delOutput(op.response_delete_range, hex)
  if (op.quorate_increment) return incrementOutput(op.quorate_increment, hex)
  return rangeResponse(op.response_range as RangeResponse, { hex })
}
