/** Passes a request to the isolate that its `isolate` header names, such as `v1/busy-2`. */
interface Env {
  readonly LOADER: WorkerLoader
  readonly QUORATE: Fetcher
  /** The JSON of each version's `WorkerLoaderWorkerCode`. */
  readonly CODE: string
}

let versions: Readonly<Record<string, WorkerLoaderWorkerCode>> | undefined

export default {
  fetch(request, { LOADER, QUORATE, CODE }) {
    versions ??= JSON.parse(CODE)
    const name = request.headers.get('isolate') ?? ''
    const code = versions?.[name.split('/')[0] ?? ''] as WorkerLoaderWorkerCode
    return LOADER.get(name, () => ({ ...code, env: { QUORATE } }))
      .getEntrypoint()
      .fetch(request)
  },
} satisfies ExportedHandler<Env>
