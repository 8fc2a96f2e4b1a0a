import type { Backlog, Part, Severity } from "../../api-types.ts";
import type { JobMessage, JobView, LiveView } from "../../job-api-types.ts";
import { Blockers } from "../components/blockers.tsx";
import { CommandsPanel } from "../components/command.tsx";
import { ConditionsPanel } from "../components/conditions.tsx";
import { EventsPanel } from "../components/events.tsx";
import { Fact } from "../components/facts.tsx";
import { Notice } from "../components/notice.tsx";
import { Operation } from "../components/operation.tsx";
import { PageHeader } from "../components/page-header.tsx";
import { PartContent } from "../components/part.tsx";
import { Shell } from "../components/shell.tsx";
import { Status } from "../components/status.tsx";
import { Ago } from "../components/time.tsx";
import { formatInteger } from "../model/format.ts";
import { currentFlow } from "../model/load.ts";
import { dataOf, keepLatest, type Latest } from "../model/page-state.ts";
import type { ObjectRoute } from "../model/routes.ts";
import { useStream } from "../state/use-stream.ts";
import { LastError } from "./last-error.tsx";
import { LiveLoad } from "./live-load.tsx";
import { LogsPanel } from "./logs.tsx";
import { OwnerNotice } from "./owner.tsx";
import { RevisionsPanel } from "./revisions.tsx";
import { SnapshotsPanel } from "./snapshots.tsx";

export function JobPage({ route }: { readonly route: ObjectRoute<"job"> }) {
  const { state, connection } = useStream(route.stream, keepLatest<JobMessage>, {});
  const known = dataOf(state.job?.part);
  const parents = known ? [{ label: known.row.cluster, href: known.clusterPath }] : [];
  return (
    <Shell
      title={known?.row.name ?? route.name}
      parents={parents}
      session={state.session}
      connection={connection}
      source={state.job?.part}
    >
      <PartContent part={state.job?.part} what="the job">
        {(job) => <Job job={job} state={state} />}
      </PartContent>
    </Shell>
  );
}

function Job({ job, state }: { readonly job: JobView; readonly state: Latest<JobMessage> }) {
  const { row, lastError } = job;
  // @anyText An error that a blocker quotes is not shown twice.
  const leadsWithError =
    lastError?.current && !job.blockers.some(({ observed }) => observed.includes(lastError.message));
  const isExplained = job.rollout || job.blockers.length > 0 || leadsWithError || dataOf(state.live?.part)?.slowVertex;
  return (
    <>
      <JobHeader job={job} live={state.live?.part} />
      {job.rollout && <Operation operation={job.rollout} />}
      {leadsWithError && <LastError error={lastError} />}
      <Blockers blockers={job.blockers} severity={row.severity} />
      {row.summary && !isExplained && <Notice tone={row.severity} title={row.summary} />}
      {job.owner && <OwnerNotice owner={job.owner} />}
      {job.warnings && (
        <section class="stack" aria-label="Warnings">
          {job.warnings.map(({ reason, message }) => (
            <Notice key={message} tone="warning" title={reason}>
              <p>{message}</p>
            </Notice>
          ))}
        </section>
      )}
      <LiveLoad part={state.live?.part} stages={job.stages} />
      <div class="columns">
        <div class="column">
          <RevisionsPanel job={job} />
          {lastError && !leadsWithError && <LastError error={lastError} />}
          <EventsPanel part={state.events?.part} />
        </div>
        <div class="column">
          <SnapshotsPanel job={job} />
          <ConditionsPanel conditions={job.conditions} />
          <CommandsPanel commands={job.commands} />
        </div>
      </div>
      <LogsPanel part={state.logs?.part} />
    </>
  );
}

const backlogBadges: Readonly<Record<Backlog, { readonly severity: Severity; readonly label: string }>> = {
  FallingBehind: { severity: "warning", label: "Falling behind" },
  BackPressured: { severity: "warning", label: "Back-pressured" },
  CatchingUp: { severity: "progressing", label: "Catching up" },
};

function JobHeader({ job, live }: { readonly job: JobView; readonly live: Part<LiveView> | undefined }) {
  const { row } = job;
  const measured = live?.state === "ready" ? live.data : undefined;
  const { data, items } = currentFlow({ data: row.data, items: job.items }, measured);
  const backlog = measured?.backlog ?? job.backlog;
  const badge = backlog && backlogBadges[backlog];
  return (
    <PageHeader row={row} badge={badge && <Status severity={badge.severity}>{badge.label}</Status>}>
      <Fact label="Namespace">{row.namespace}</Fact>
      <Fact label="Cluster">
        <a href={job.clusterPath}>{row.cluster}</a>
      </Fact>
      <Fact label="Revision">{row.revision}</Fact>
      <Fact label="Engine status">{job.engineStatus}</Fact>
      <Fact label="Data">{data}</Fact>
      {items && (
        <Fact label="Items">
          {formatInteger(items.in)} in, {formatInteger(items.out)} out (<Ago at={items.countedAt} />)
        </Fact>
      )}
      <Fact label="Restarts">{row.restarts}</Fact>
      <Fact label="Split-brain protection">{job.protection}</Fact>
      <Fact label="ID">{job.jobId && <code>{job.jobId}</code>}</Fact>
    </PageHeader>
  );
}
