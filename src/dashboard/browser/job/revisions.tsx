import type { JobView, RevisionView } from "../../job-api-types.ts";
import { Panel } from "../components/panel.tsx";
import { Ago } from "../components/time.tsx";
import { noValue } from "../model/format.ts";

export function RevisionsPanel({ job: { revisions, row } }: { readonly job: JobView }) {
  if (!row.managed) return null;
  if (revisions.length === 0) {
    return (
      <Panel title="Revisions">
        <p class="empty">No revision has been submitted yet.</p>
      </Panel>
    );
  }
  return (
    <Panel title="Revisions">
      <table>
        <thead>
          <tr>
            <th>Revision</th>
            <th>Program</th>
            <th class="wide-only">Started from</th>
            <th class="widest-only">Job ID</th>
            <th class="column-number">Submitted</th>
          </tr>
        </thead>
        <tbody>
          {revisions.map((revision) => (
            <Revision key={revision.jobId} revision={revision} />
          ))}
        </tbody>
      </table>
    </Panel>
  );
}

function Revision({ revision }: { readonly revision: RevisionView }) {
  return (
    <tr>
      <th scope="row" class="no-wrap">
        {revision.revision} {revision.current && <span class="tag">Current</span>}
      </th>
      <td>{revision.source ?? noValue}</td>
      <td class="wide-only">{revision.startedFrom ?? <span class="muted">No snapshot</span>}</td>
      <td class="widest-only no-wrap">
        <code>{revision.jobId}</code>
      </td>
      <td class="column-number">
        <Ago at={revision.submittedAt} />
      </td>
    </tr>
  );
}
