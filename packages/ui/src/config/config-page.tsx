/** The Configuration page: a form for each prefix that has a schema. */
import { SlidersHorizontal } from '../../vendor/lucide/icons.ts'
import { Timeline } from '../changes/timeline.tsx'
import { shortName } from '../keys/raw.ts'
import { Failure } from '../parts/dialog.tsx'
import { Card, EmptyState, PageHeader } from '../parts/layout.tsx'
import { hrefOf } from '../router.ts'
import { Form, type FormProps } from './form.tsx'
import { formOf, usePrefixes } from './prefixes.tsx'

const RECENT_REVISIONS = 5

export function ConfigPage({ session, prefix: chosen, query }: FormProps) {
  const { prefixes, failure } = usePrefixes(session, '')
  const prefix = chosen || prefixes?.[0]
  return (
    <div class="page">
      <PageHeader
        title="Configuration"
        description="The settings of your apps. Nothing changes until you review and save."
      />
      {prefixes === null && failure && <Failure>{failure.message}</Failure>}
      {prefixes !== null && prefixes.length > 0 && (
        <nav class="tabs" aria-label="Configurations">
          {prefixes.map((other) => (
            <a key={other} href={hrefOf(formOf(other))} aria-current={other === prefix && 'page'}>
              {other === '' ? 'Top level' : shortName(other.slice(0, -1))}
            </a>
          ))}
        </nav>
      )}
      {prefix === undefined && prefixes !== null && (
        <Card isFlush>
          <EmptyState icon={SlidersHorizontal} title="No configuration yet">
            <p>
              When an app publishes its schema, everyone who may read its settings gets a form here.
              Other data is on the <a href={hrefOf({ page: 'keys', prefix: '' })}>Keys page</a>.
            </p>
          </EmptyState>
        </Card>
      )}
      {prefix !== undefined && (
        <Configuration key={prefix} session={session} prefix={prefix} query={query} />
      )}
    </div>
  )
}

function Configuration({ session, prefix, query }: FormProps) {
  const link = (
    <a class="button small" href={hrefOf({ page: 'changes', prefix })}>
      View all
    </a>
  )
  return (
    <div class="config">
      <Form session={session} prefix={prefix} query={query} />
      <Card title="Recent changes" actions={link}>
        <Timeline session={session} keys={{ prefix }} limit={RECENT_REVISIONS} compact />
      </Card>
    </div>
  )
}
