import type { Figures, Report } from './types.ts'

/** The counts of one step. */
export class Tally {
  constructor(_fieldCount: number) {}
  static decode(_bytes: Uint8Array): Tally {
    return new Tally(0)
  }
  encode(): Uint8Array {
    return new Uint8Array(0)
  }
  get isEmpty(): boolean {
    return true
  }
  get figures(): Figures {
    const none = { users: 0, errorPpm: 0, clientErrorPpm: 0, redirectPpm: 0, latencyMs: 0 }
    return { trial: none, control: none }
  }
  add(_report: Report, _now: number): void {}
}
