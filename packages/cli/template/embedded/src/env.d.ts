declare namespace Cloudflare {
  interface Env {
    readonly MEMBERS: DurableObjectNamespace<import('quorate').QuorateMember>
    /** Set only by the `dev` script. */
    readonly SEED?: string
  }
}
