import { formatCount, formatShortSize } from "../../../lib/format-numbers.ts";
import type { BackupsView } from "../../api-types.ts";
import { Fact } from "../components/facts.tsx";
import { Notice } from "../components/notice.tsx";
import { Panel } from "../components/panel.tsx";
import { Age, Ago } from "../components/time.tsx";
import { formatInteger } from "../model/format.ts";

const answers = { True: "Yes", False: "No", Unknown: "Not confirmed" } as const;

export function BackupsPanel({ backups }: { readonly backups: BackupsView }) {
  const { schedule, protection, runningSince, onVolume, inBucket, failure, lastRestore } = backups;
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
        <Fact label="A recovery returns">
          {onVolume ? <VolumeBackup backup={onVolume} /> : inBucket ? "The copy in the bucket" : "Nothing yet"}
        </Fact>
        <Fact label="Without the volume">
          {inBucket ? (
            <>
              The state of <Ago at={inBucket.at} />
              <p class="muted small">{inBucket.location}</p>
            </>
          ) : (
            "Nothing, because no bucket has a copy"
          )}
        </Fact>
        {protection && (
          <Fact label="Protected">
            {answers[protection.status]}
            {protection.status !== "True" && !failure && <p class="muted small">{protection.message}</p>}
          </Fact>
        )}
        {runningSince && (
          <Fact label="Running backup">
            Started <Ago at={runningSince} />
          </Fact>
        )}
        <Fact label="Schedule">
          <Schedule schedule={schedule} />
        </Fact>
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

function Schedule({ schedule }: Pick<BackupsView, "schedule">) {
  if (!schedule) return <>None</>;
  const { cron, timeZone, nextAt } = schedule;
  return (
    <>
      <code>{cron}</code> ({timeZone})
      {nextAt && (
        <p class="muted small">Next: {new Date(nextAt).toLocaleString(undefined, { timeZoneName: "short" })}</p>
      )}
    </>
  );
}

function VolumeBackup({ backup }: { readonly backup: NonNullable<BackupsView["onVolume"]> }) {
  const { id, at, entries, bytes, jobs } = backup;
  return (
    <>
      {id}, with the state of <Ago at={at} />
      <p class="muted small">
        {formatInteger(entries)} {entries === 1 ? "entry" : "entries"}, {formatShortSize(bytes)},{" "}
        {formatCount(jobs, "job")}
      </p>
    </>
  );
}
