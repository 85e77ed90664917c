// For checking the template in this repository. A new app gets its own from `quorate init`.
declare namespace Cloudflare {
  interface Env {
    readonly QUORATE: import('@quorate/client').Binding
  }
}
