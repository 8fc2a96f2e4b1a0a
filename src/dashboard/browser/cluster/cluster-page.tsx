import type { ClusterMessage, ClusterView, JobRow } from "../../api-types.ts";
import { Blockers } from "../components/blockers.tsx";
import { CommandsPanel } from "../components/command.tsx";
import { ConditionsPanel } from "../components/conditions.tsx";
import { EventsPanel } from "../components/events.tsx";
import { Fact } from "../components/facts.tsx";
import { Notice } from "../components/notice.tsx";
import { Operation } from "../components/operation.tsx";
import { PageHeader } from "../components/page-header.tsx";
import { Panel } from "../components/panel.tsx";
import { PartContent } from "../components/part.tsx";
import { clusterJobColumns } from "../components/row-columns.tsx";
import { RowTable } from "../components/row-table.tsx";
import { Shell } from "../components/shell.tsx";
import { Ago } from "../components/time.tsx";
import { keepLatest, type Latest } from "../model/page-state.ts";
import type { ObjectRoute } from "../model/routes.ts";
import { sortRows } from "../model/rows.ts";
import { useStream } from "../state/use-stream.ts";
import { AutoscalingPanel } from "./autoscaling.tsx";
import { BackupsPanel } from "./backups.tsx";
import { ClusterStats } from "./cluster-stats.tsx";
import { MembersPanel } from "./members.tsx";
import { SecurityPanel } from "./security.tsx";
import { SplitPanel } from "./split.tsx";

export function ClusterPage({ route }: { readonly route: ObjectRoute<"cluster"> }) {
  const { state, connection } = useStream(route.stream, keepLatest<ClusterMessage>, {});
  return (
    <Shell title={route.name} session={state.session} connection={connection} source={state.cluster?.part}>
      <PartContent part={state.cluster?.part} what="the cluster">
        {(cluster) => <Cluster cluster={cluster} state={state} />}
      </PartContent>
    </Shell>
  );
}

function Cluster({ cluster, state }: { readonly cluster: ClusterView; readonly state: Latest<ClusterMessage> }) {
  const { row } = cluster;
  return (
    <>
      <PageHeader row={row}>
        <Fact label="Namespace">{row.namespace}</Fact>
        <Fact label="Hazelcast">{row.version}</Fact>
        <Fact label="Cluster state">{cluster.clusterState}</Fact>
        <Fact label="Created">{row.createdAt && <Ago at={row.createdAt} />}</Fact>
      </PageHeader>
      <ClusterStats cluster={cluster} />
      {cluster.operation && <Operation operation={cluster.operation} />}
      {cluster.sides.length > 0 && <SplitPanel cluster={cluster} />}
      <Blockers blockers={cluster.blockers} severity={row.severity} />
      <Risks cluster={cluster} />
      <div class="columns">
        <div class="column">
          <MembersPanel members={cluster.members} pods={state.pods?.part} />
          <JobsPanel jobs={cluster.jobs} />
          <EventsPanel part={state.events?.part} />
        </div>
        <div class="column">
          {cluster.autoscaling && <AutoscalingPanel autoscaling={cluster.autoscaling} />}
          <BackupsPanel backups={cluster.backups} />
          <SecurityPanel security={cluster.security} />
          <ConditionsPanel conditions={cluster.conditions} />
          <CommandsPanel commands={cluster.commands} />
        </div>
      </div>
    </>
  );
}

/** A risk is left out if a blocker above already explains it. */
function Risks({ cluster }: { readonly cluster: ClusterView }) {
  const risks = cluster.risks.filter(({ reason }) => !cluster.blockers.some(({ check }) => check === reason));
  if (risks.length === 0) return null;
  return (
    <section class="stack" aria-label="Risks">
      {risks.map(({ type, reason, message }) => (
        <Notice key={type} tone="warning" title={reason} aside={type}>
          <p>{message}</p>
        </Notice>
      ))}
    </section>
  );
}

function JobsPanel({ jobs }: { readonly jobs: readonly JobRow[] }) {
  return (
    <Panel title="Jobs" count={jobs.length}>
      {jobs.length > 0 ? (
        <RowTable rows={sortRows(jobs)} columns={clusterJobColumns} initialLimit={10} />
      ) : (
        <p class="empty">This cluster has no streaming jobs. Apply a JetJob that names it, or submit a job to it.</p>
      )}
    </Panel>
  );
}
