declare namespace Cloudflare {
  interface Env {
    readonly QUORATE: import('@quorate/client').Binding
  }
}
