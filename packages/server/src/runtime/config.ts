/** workerd's configuration, as text. */

export interface Socket {
  readonly name: string
  readonly address: string
  /** Which export of the Worker answers; undefined: its default export. */
  readonly entrypoint?: string
}

export interface Setup {
  readonly compatibility: { readonly date: string; readonly flags: readonly string[] }
  readonly sockets: readonly Socket[]
  readonly vars: Readonly<Record<string, string>>
  /** Names of those that workerd takes from its environment: they are written nowhere. */
  readonly secrets: readonly string[]
  /** Where members have processes of their own (apart.worker.ts): the other ones. */
  readonly others: readonly string[]
  /** The objects stay in memory though nobody calls them. */
  readonly pinned?: boolean
}

/** How the address of a socket begins that is a file. */
export const UNIX = 'unix:'

/** The socket of a process for the others, in the directory in which workerd runs. */
export function insideSocket(process: string): string {
  return `${process}.sock`
}

/** The socket behind a port, for the server that has the port (front.ts); likewise. */
export function portSocket(name: string): string {
  return `${name}.port.sock`
}

/**
 * The socket for gRPC watch streams, and the only one behind a port that is TCP. workerd cannot
 * enlarge the 208 KiB buffer of a Unix socket, so a busy workerd sends no more than that per
 * event-loop iteration. Writers get the same rate, and a watch with `prev_kv` needs twice as much.
 */
export const WATCH_SOCKET: Socket = {
  name: 'watch',
  address: '127.0.0.1:0',
  entrypoint: 'watchPort',
}
/** The variable with the watch socket's key, and the header that must carry it. */
export const WATCH_KEY = 'WATCH_SOCKET_KEY'
export const WATCH_HEADER = 'quorate-watch-socket'

/** Name under which `--directory-path` gives workerd the data directory. */
export const DATA_SERVICE = 'data'
/**
 * And the directory for backups, which stands for an R2 bucket here: src/worker/owner/bucket.ts.
 */
export const BACKUPS_SERVICE = 'backups'

/**
 * No `cfBlobHeader` and no `capnpConnectHost` on the sockets: a caller can neither forge
 * `request.cf` nor reach past `fetch`. No way out either: a member calls other members, through the
 * binding, and nothing else.
 */
export function workerdConfig(setup: Setup): string {
  const { compatibility, sockets, vars, secrets, others, pinned = false } = setup
  const bindings = [
    ...Object.entries(vars).map(([name, value]) => `(name = ${text(name)}, text = ${text(value)})`),
    ...[...secrets, WATCH_KEY].map(
      (name) => `(name = ${text(name)}, fromEnvironment = ${text(name)})`,
    ),
    ...others.map((name) => `(name = ${text(`PROCESS_${name}`)}, service = ${text(name)})`),
  ]
  const doors = sockets.map(({ name, address, entrypoint }) => {
    const service =
      entrypoint === undefined
        ? text('quorate')
        : `(name = ${text('quorate')}, entrypoint = ${text(entrypoint)})`
    return `(name = ${text(name)}, address = ${text(address)}, http = (), service = ${service})`
  })
  const ways = others.map((name) => {
    const address = text(`${UNIX}${insideSocket(name)}`)
    return `(name = ${text(name)}, external = (address = ${address}, http = ())),`
  })
  return `using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [
    (name = "quorate", worker = (
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = ${text(compatibility.date)},
      compatibilityFlags = [${compatibility.flags.map(text).join(', ')}],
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
    ${[...ways, '(name = "internet", network = (allow = []))'].join('\n    ')}
  ],
  sockets = [
    ${doors.join(',\n    ')}
  ]
);
`
}

function text(value: string): string {
  if (/[^\x20-\x7e]/.test(value)) throw new TypeError(`not printable: ${JSON.stringify(value)}`)
  return JSON.stringify(value)
}
