import { formatShortSize } from "../../../lib/format-numbers.ts";
import type { JobView } from "../../job-api-types.ts";
import { Fact } from "../components/facts.tsx";
import { Panel } from "../components/panel.tsx";
import { Age, Ago } from "../components/time.tsx";
import { formatMillis } from "../model/format.ts";

export function SnapshotsPanel({ job }: { readonly job: JobView }) {
  const { row, lastSnapshot, takesNoSnapshots, snapshotCopies, suspendedLag } = job;
  const none = takesNoSnapshots ? "None, because the job has no processing guarantee" : "None yet";
  if (!row.managed) return null;
  return (
    <Panel title="Snapshots" aside="Refreshed every five minutes">
      <dl class="panel-body facts">
        <Fact label="Latest">{lastSnapshot ? <Ago at={lastSnapshot.completedAt} /> : none}</Fact>
        {suspendedLag && (
          <Fact label="Kafka lag">
            All input of the last <Age at={suspendedLag.since} />
            {suspendedLag.earlier && `, and about ${suspendedLag.earlier} from before`}
          </Fact>
        )}
        <Fact label="Size">{lastSnapshot && formatShortSize(lastSnapshot.bytes)}</Fact>
        <Fact label="Duration">{lastSnapshot && formatMillis(lastSnapshot.durationMillis)}</Fact>
        <Fact label="Copies">{snapshotCopies.length > 0 ? <code>{snapshotCopies.join(", ")}</code> : "None"}</Fact>
      </dl>
    </Panel>
  );
}
