import { formatCount } from "../../../lib/format-numbers.ts";
import type { ClusterView } from "../../api-types.ts";
import { Stat } from "../components/facts.tsx";
import { Ago } from "../components/time.tsx";
import { noValue } from "../model/format.ts";

const operationNames = new Map([
  ["Form", "First start"],
  ["Grow", "Scale-up"],
  ["Shrink", "Scale-down"],
  ["Roll", "Rolling update"],
]);

export function ClusterStats({ cluster }: { readonly cluster: ClusterView }) {
  const { row, members, lastOperation } = cluster;
  const masters = members.filter(({ master }) => master).map(({ pod }) => pod);
  return (
    <dl class="stats">
      <Stat label="Members ready" note={masters.length > 0 ? `Master: ${masters.join(", ")}` : "No master"}>
        {row.readyMembers} <small>of {row.desiredMembers}</small>
      </Stat>
      <QuorumStat cluster={cluster} />
      <Stat
        label="Jobs running"
        note={row.totalJobs > row.runningJobs && `${row.totalJobs - row.runningJobs} not running`}
      >
        {row.runningJobs} <small>of {row.totalJobs}</small>
      </Stat>
      <Stat
        label="Last operation"
        note={
          lastOperation && (
            <>
              {lastOperation.result} <Ago at={lastOperation.finishedAt} />
              {lastOperation.message && `: ${lastOperation.message}`}
            </>
          )
        }
      >
        {lastOperation ? (operationNames.get(lastOperation.kind) ?? lastOperation.kind) : noValue}
      </Stat>
    </dl>
  );
}

function QuorumStat({ cluster: { row, quorum, conditions } }: { readonly cluster: ClusterView }) {
  if (!quorum || row.severity === "idle") return <Stat label="Quorum margin">{noValue}</Stat>;
  const { base, live, needed, neededBy, margin } = quorum;
  const note = `${live} connected, ${needed} needed${neededBy ? ` by ${neededBy}` : ""}`;
  if (margin < 0) {
    // Members that are starting count as missing, but the operator does not conclude that the quorum is lost.
    const isLost = conditions.some(({ type, status }) => type === "QuorumMet" && status === "False");
    const doubt = row.severity === "progressing" ? undefined : "warning";
    return (
      <Stat label="Quorum margin" alert={isLost ? "problem" : doubt} note={note}>
        {isLost ? "No quorum" : "Unknown"}
      </Stat>
    );
  }
  // A single member never has a margin, so that is no reason for a warning.
  return (
    <Stat label="Quorum margin" alert={margin === 0 && base > 1 ? "warning" : undefined} note={note}>
      {formatCount(margin, "member")} <small>to spare</small>
    </Stat>
  );
}
