import { formatCount, formatShortSize } from "../../../lib/format-numbers.ts";
import type { BackupsView } from "../../api-types.ts";
import { Fact } from "../components/facts.tsx";
import { Notice } from "../components/notice.tsx";
import { Panel } from "../components/panel.tsx";
import { Age, Ago } from "../components/time.tsx";
import { formatInteger } from "../model/format.ts";

export function BackupsPanel({
  backups: { schedule, onVolume, inBucket, failure, lastRestore },
}: {
  readonly backups: BackupsView;
}) {
  return (
    <Panel title="Backups">
      {failure && (
        <Notice
          tone="problem"
          title="Backups are failing"
          aside={
            <>
              for <Age at={failure.since} />
            </>
          }
        >
          <p>{failure.message}</p>
        </Notice>
      )}
      <dl class="panel-body facts">
        <Fact label="Schedule">
          {schedule ? (
            <code>{schedule}</code>
          ) : (
            <>
              None. Set <code>spec.backup.schedule</code> to add one.
            </>
          )}
        </Fact>
        <Fact label="On volume">{onVolume ? <VolumeBackup backup={onVolume} /> : "No backup yet"}</Fact>
        {inBucket && (
          <Fact label="In bucket">
            <Ago at={inBucket.at} />
            <p class="muted small">{inBucket.location}</p>
          </Fact>
        )}
        {lastRestore && (
          <Fact label="Last restore">
            <Ago at={lastRestore.restoredAt} />, from {lastRestore.from}
            {lastRestore.automatic && " (automatic)"}
            <p class="muted small">
              The cluster went back to its state of <Ago at={lastRestore.stateAt} />.
            </p>
          </Fact>
        )}
      </dl>
    </Panel>
  );
}

function VolumeBackup({ backup }: { readonly backup: NonNullable<BackupsView["onVolume"]> }) {
  const { generation, at, entries, bytes, jobs } = backup;
  return (
    <>
      <Ago at={at} />, generation {generation}
      <p class="muted small">
        {formatInteger(entries)} {entries === 1 ? "entry" : "entries"}, {formatShortSize(bytes)},{" "}
        {formatCount(jobs, "job")}
      </p>
    </>
  );
}
