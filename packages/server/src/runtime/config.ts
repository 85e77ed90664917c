/** Generates workerd's configuration file. */

export interface Socket {
  readonly name: string
  readonly address: string
  /** The Worker export that serves the socket. Defaults to the default export. */
  readonly entrypoint?: string
}

export interface WorkerdSetup {
  readonly compatibility: { readonly date: string; readonly flags: readonly string[] }
  readonly sockets: readonly Socket[]
  readonly vars: Readonly<Record<string, string>>
  /**
   * The names of secret variables. workerd reads them from its environment so that they are not
   * written to disk.
   */
  readonly secrets: readonly string[]
  /** The other processes that the Worker can call, each bound as `PROCESS_<name>`. */
  readonly others: readonly string[]
  /** Whether to keep idle objects in memory instead of evicting them. */
  readonly pinned?: boolean
  /**
   * Whether to enable the hooks that strict mode uses to measure memory and to limit the size of a
   * database. workerd must then run with `--experimental`.
   */
  readonly strict?: boolean
}

/** The prefix of a Unix socket address. */
export const UNIX = 'unix:'

/**
 * Returns the path of the socket that other processes use to call `process`, relative to workerd's
 * working directory.
 */
export function insideSocket(process: string): string {
  return `${process}.sock`
}

/**
 * Returns the path of the upstream socket for a port's gRPC proxy, relative to workerd's working
 * directory.
 */
export function portSocket(name: string): string {
  return `${name}.port.sock`
}

/**
 * The socket for gRPC watch streams. It is the only upstream socket that uses TCP, because a Unix
 * socket is too slow for watches. workerd cannot enlarge a Unix socket's 208 KiB buffer, so under
 * load it sends at most that much per event loop iteration. Clients can write at that same rate,
 * and a watch with `prev_kv` needs twice the write rate to keep up.
 */
export const WATCH_SOCKET: Socket = {
  name: 'watch',
  address: '127.0.0.1:0',
  entrypoint: 'watchPort',
}
/**
 * The variable that holds the watch socket's access key, and the request header that must carry the
 * key.
 */
export const WATCH_KEY = 'WATCH_SOCKET_KEY'
export const WATCH_HEADER = 'quorate-watch-socket'

/** The variable that holds the key with which the bridge Worker authenticates (bridge.ts). */
export const BINDING_KEY = 'BINDING_SOCKET_KEY'

/** The name of the disk service for the data directory, as passed to `--directory-path`. */
export const DATA_SERVICE = 'data'
/** The disk service for backups, which stands in for an R2 bucket. */
export const BACKUPS_SERVICE = 'backups'

/**
 * Returns the workerd configuration. The sockets do not set `cfBlobHeader` or `capnpConnectHost`,
 * which prevents clients from forging `request.cf` or calling anything other than `fetch`. Outbound
 * network access is disabled because members only call each other through bindings.
 */
export function workerdConfig(setup: WorkerdSetup): string {
  const { compatibility, sockets, vars, secrets, others, pinned = false, strict = false } = setup
  const flags = [...compatibility.flags, ...(strict ? ['experimental'] : [])]
  const v8Flags = strict ? '  v8Flags = ["--expose-gc", "--expose-statistics"],\n' : ''
  const bindings = [
    ...Object.entries(vars).map(
      ([name, value]) => `(name = ${quote(name)}, text = ${quote(value)})`,
    ),
    ...[...secrets, WATCH_KEY].map(
      (name) => `(name = ${quote(name)}, fromEnvironment = ${quote(name)})`,
    ),
    ...others.map((name) => `(name = ${quote(`PROCESS_${name}`)}, service = ${quote(name)})`),
  ]
  const socketEntries = sockets.map(({ name, address, entrypoint }) => {
    const service =
      entrypoint === undefined
        ? quote('quorate')
        : `(name = ${quote('quorate')}, entrypoint = ${quote(entrypoint)})`
    return `(name = ${quote(name)}, address = ${quote(address)}, http = (), service = ${service})`
  })
  const externalServices = others.map((name) => {
    const address = quote(`${UNIX}${insideSocket(name)}`)
    return `(name = ${quote(name)}, external = (address = ${address}, http = ())),`
  })
  return `using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
${v8Flags}  services = [
    (name = "quorate", worker = (
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = ${quote(compatibility.date)},
      compatibilityFlags = [${flags.map(quote).join(', ')}],
      bindings = [
        (name = "MEMBERS", durableObjectNamespace = "QuorateMember"),
        (name = "BACKUP_FILES", service = "${BACKUPS_SERVICE}"),
        ${bindings.join(',\n        ')}
      ],
      durableObjectNamespaces = [(className = "QuorateMember", uniqueKey = "quorate-QuorateMember", enableSql = true, preventEviction = ${pinned})],
      durableObjectStorage = (localDisk = "${DATA_SERVICE}")
    )),
    (name = "${DATA_SERVICE}", disk = (writable = true)),
    (name = "${BACKUPS_SERVICE}", disk = (writable = true)),
    ${[...externalServices, '(name = "internet", network = (allow = []))'].join('\n    ')}
  ],
  sockets = [
    ${socketEntries.join(',\n    ')}
  ]
);
`
}

function quote(value: string): string {
  if (/[^\x20-\x7e]/.test(value))
    throw new TypeError(`not printable ASCII: ${JSON.stringify(value)}`)
  return JSON.stringify(value)
}
