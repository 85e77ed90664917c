/** The header of a folder or key page, with breadcrumbs. */
import type { ComponentChildren } from 'preact'
import { PageHeader } from '../parts/layout.tsx'
import { folderHref } from './location.ts'
import { type Raw, shortName } from './raw.ts'

/** The title has the rest of a key with more segments than this. */
const MAX_BREADCRUMBS = 12

export interface HeadingProps {
  readonly raw: Raw
  /** Replaces the name, for a page within the folder. */
  readonly title?: string
  /** The page's actions. */
  readonly children?: ComponentChildren
}

export function Heading({ raw, title, children }: HeadingProps) {
  if (raw === '' && title === undefined)
    return (
      <PageHeader title="Keys" description="A live view of the data. Slashes form folders.">
        {children}
      </PageHeader>
    )
  const folders = ['']
  for (
    let end = raw.indexOf('/') + 1;
    end > 0 && folders.length < MAX_BREADCRUMBS;
    end = raw.indexOf('/', end) + 1
  )
    if (title !== undefined || end < raw.length) folders.push(raw.slice(0, end))
  return (
    <div>
      <nav class="breadcrumbs" aria-label="Folders">
        {folders.map((folder, i) => (
          <a key={folder} href={folderHref(folder)}>
            {i === 0 ? 'All keys' : shortName(folder.slice(folders[i - 1]?.length))}
          </a>
        ))}
      </nav>
      <PageHeader title={title ?? shortName(raw.slice(folders.at(-1)?.length))}>
        {children}
      </PageHeader>
    </div>
  )
}
