/** Shows a value as a protobuf message, using a descriptor set that never leaves the browser. */
import { useEffect, useState } from 'preact/hooks'
import { Failure } from '../parts/dialog.tsx'
import { Preformatted } from '../parts/preformatted.tsx'
import type { Descriptors } from './descriptors.ts'
import { type Raw, shortName, toBytes, toRaw } from './raw.ts'

/** The sessionStorage key for the last descriptor set. */
const STORAGE_KEY = 'quorate descriptors'

/**
 * This state is kept until the page is closed. The message type is remembered per folder, because
 * keys in the same folder usually have the same type.
 */
let descriptors: Descriptors | null = null
const typeByFolder = new Map<Raw, string>()

function folderOf(raw: Raw): Raw {
  return raw.slice(0, raw.lastIndexOf('/') + 1)
}

function store(file: Uint8Array): void {
  try {
    sessionStorage.setItem(STORAGE_KEY, toRaw(file))
  } catch {
    // Storage is full, so the user will have to select the file again after a reload.
  }
}

export interface MessageProps {
  readonly raw: Raw
  readonly value: Uint8Array
}

export function Message({ raw, value }: MessageProps) {
  const [loaded, setLoaded] = useState(descriptors)
  const [error, setError] = useState<string | null>(null)
  const folder = folderOf(raw)
  const [type, setType] = useState(typeByFolder.get(folder) ?? '')
  const read = async (file: Blob) => {
    setError(null)
    try {
      const { readDescriptors } = await import('./descriptors.ts')
      const bytes = new Uint8Array(await file.arrayBuffer())
      descriptors = readDescriptors(bytes)
      setLoaded(descriptors)
      store(bytes)
    } catch (thrown) {
      const reason = thrown instanceof Error ? thrown.message : thrown
      setError(`Invalid descriptor set, or its imports are missing: ${reason}`)
    }
  }
  useEffect(() => {
    const stored = sessionStorage.getItem(STORAGE_KEY)
    if (descriptors === null && stored !== null) void read(new Blob([toBytes(stored) as BlobPart]))
  }, [])
  const choose = (name: string) => {
    typeByFolder.set(folder, name)
    setType(name)
  }
  return (
    <>
      <div class="bar">
        {loaded !== null && (
          <select
            aria-label="Message type"
            value={type}
            onChange={({ currentTarget }) => choose(currentTarget.value)}
          >
            <option value="">Select a message type</option>
            {loaded.types.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
        <label class="button">
          {loaded === null ? 'Load descriptor set' : 'Change descriptor set'}
          <input
            type="file"
            onChange={({ currentTarget: { files } }) => files?.[0] && read(files[0])}
          />
        </label>
      </div>
      {error !== null && <Failure>{error}</Failure>}
      {loaded === null && (
        <p class="hint">
          <span class="mono">protoc --include_imports --descriptor_set_out=types.pb *.proto</span>{' '}
          generates a descriptor set. The file is not uploaded.
        </p>
      )}
      {loaded !== null && type !== '' && (
        <Decoded descriptors={loaded} type={type} raw={raw} value={value} />
      )}
    </>
  )
}

interface DecodedProps extends MessageProps {
  readonly descriptors: Descriptors
  readonly type: string
}

function Decoded({ descriptors, type, raw, value }: DecodedProps) {
  try {
    return <Preformatted>{descriptors.show(type, value)}</Preformatted>
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown)
    return (
      <Failure>
        {shortName(raw)} is not a valid {type}: {reason}
      </Failure>
    )
  }
}
