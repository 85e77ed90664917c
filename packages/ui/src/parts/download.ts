/** Downloads a file in the browser. */
export function downloadFile(file: Blob, name: string): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(file)
  link.download = name
  link.click()
  // The browser reads the blob after the click, so revoke the URL later.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}

/** Returns the current time for use in a file name. */
export function fileTimestamp(): string {
  return new Date().toISOString().slice(0, 19).replace(/:/g, '')
}
