/**
 * Checks the two starts that depend on the members' agent: from a time, and from a detached snapshot, whose job may
 * still run (docs/design/kafka.md#detached-starts).
 */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import type { StartFindingKind } from "../../../../api/jetjob/findings.ts";
import { isDetachedSnapshot } from "../../../../hazelcast/detached-snapshots.ts";
import { restartCommand } from "../../../../jetcluster/core/messages/kubectl-commands.ts";
import { withoutSecrets } from "../../../../lib/mask-secrets.ts";
import type { Start } from "../../ledger/rollout-record.ts";
import { type JobContext, type RolloutContext, snapshotToCheck } from "../../model/job-context.ts";
import type { Preparation } from "../../model/observation.ts";
import { formatStartTime } from "../../model/requested-revision.ts";
import { pendingSeek } from "../kafka-requests.ts";
import { startTime } from "../replay.ts";
import { acceptFinding, patchSpec } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";
import { findingName, isFindingAccepted } from "./findings-accepted.ts";

const firstAgentVersion = 7;

/** An older agent would ignore either start without an error, so each member must have reported its version. */
export function agentsSupportStart(context: JobContext, start: Start): JobBlocker | undefined {
  const harm = isDetached(context, start)
    ? "the job would commit the transactions of its original"
    : startTime(context, start) !== undefined && "the job would ignore the time in spec.startFrom";
  if (!harm) return undefined;
  const { agents = [] } = context.cluster;
  const needed = "the operator's current agent on every member, with all its corrections of jobs";
  const lacking = agents.filter(({ version = firstAgentVersion }) => version < firstAgentVersion);
  if (lacking.length > 0) {
    const { metadata, spec } = context.jetJob;
    return {
      check: "StartNotPossible",
      observed: `${harm}, because the agent is outdated or turned off in ${lacking.map(({ pod }) => pod).join(", ")}`,
      needed,
      remedies: [
        {
          action: "remove any -Djetoperator option that turns patches off, and restart the cluster",
          command: restartCommand({ namespace: metadata.namespace, name: spec.cluster }),
        },
      ],
      note: "HotRestart mode and untested versions of Hazelcast have no such agent",
    };
  }
  if (agents.length > 0 && agents.every(({ version }) => version !== undefined)) return undefined;
  return { check: "Preparing", observed: "not all members have reported their agent yet", needed, remedies: [] };
}

function isDetached({ ledger, active }: JobContext, start: Start): boolean {
  const source = snapshotToCheck(ledger, active, start);
  return source !== undefined && "exported" in source && isDetachedSnapshot(source.exported);
}

/** A rollback and a resubmission are not checked, because no job runs while they wait. */
export function programSuitsStart(context: RolloutContext, preparation: Preparation): JobBlocker | undefined {
  const { kind, start } = context.rollout;
  if (kind === "Rollback" || kind === "Resubmit") return undefined;
  if (isDetached(context, start)) return findingsAreAccepted(context, preparation, besideOriginal);
  const sinceMillis = startTime(context, start);
  if (sinceMillis === undefined) return undefined;
  const impossible = start.kind === "Empty" ? timeCanBeApplied(context, preparation, sinceMillis) : undefined;
  return impossible ?? findingsAreAccepted(context, preparation, fromTime);
}

function timeCanBeApplied(
  context: RolloutContext,
  { guarantee, startRisks = [] }: Preparation,
  sinceMillis: number,
): JobBlocker | undefined {
  const refuse = (cause: string, needed: string, remedy: Remedy): JobBlocker => ({
    check: "StartNotPossible",
    observed: `spec.startFrom.time is ${formatStartTime(sinceMillis)}, but ${cause}`,
    needed,
    remedies: [remedy],
  });
  // The clock is not used, because the state would then be discarded unattended once the time has come.
  if (sinceMillis > Date.parse(context.rollout.startedAt))
    return refuse("that was in the future when it was set", "a time in the past", {
      action: "correct the time or its zone; if it has passed meanwhile, change the token",
    });
  if (guarantee === "NONE")
    return refuse("the job has no processing guarantee", "a job that keeps its position", {
      action: "set spec.config.processingGuarantee",
    });
  if (!startRisks.some(({ kind }) => kind === "KafkaSource"))
    return refuse("the program has no Kafka source", "a program that reads Kafka", {
      action: "to start without state, set spec.startFrom.empty instead",
    });
  if (!pendingSeek(context)) return undefined;
  return refuse(
    "spec.kafka.seek would then move the job again",
    "only one of the two",
    patchSpec(context.jetJob, "remove the seek", { kafka: { seek: null } }),
  );
}

/** Each effect continues a sentence that begins with the stage. The agent finds `DeletedRecords` when the job starts. */
type Findings = Partial<Record<StartFindingKind, { readonly effect: string; readonly remedy: string }>>;

const unchecked: Findings = {
  UncheckedStart: {
    effect: "stands for a program that could not be inspected",
    remedy: "check the program yourself for the other findings of this start, in docs/reference/findings.md",
  },
};

const fromTime: Findings = {
  PartialWindows: {
    effect:
      "would get only the records from spec.startFrom.time on, so each window that begins earlier, " +
      "or that a delayed record falls into, would have a partial result, which replaces the right one in the sink",
    remedy: "write to a new map, topic or table, or choose a time before the first record, and then accept the finding",
  },
  SourceWithoutTime: {
    effect: "is not a Kafka source, so it would ignore spec.startFrom.time and begin where it does without state",
    remedy: "check that its input matches the replay, and then accept the finding",
  },
  ...unchecked,
};

const besideOriginal: Findings = {
  SharedInput: {
    effect:
      "acknowledges what it reads, so it would take the original's input from a queue, subscription or slot that both use",
    remedy: "give the copy its own, and then accept the finding",
  },
  SharedOutput: {
    effect:
      "cleans up unfinished files or XA transactions, which can be the original's if both use the same directory, database or broker",
    remedy: "give the copy its own, and then accept the finding",
  },
  SharedConsumerGroup: {
    effect:
      "has a group.id or a data connection, so it would overwrite the original's offsets if both use the same consumer group",
    remedy: "give the copy its own group.id or none, and then accept the finding",
  },
  ...unchecked,
};

function findingsAreAccepted(
  { jetJob }: JobContext,
  { startRisks = [] }: Preparation,
  findings: Findings,
): JobBlocker | undefined {
  const open = Object.entries(findings).flatMap(([kind, text]) =>
    startRisks
      .filter((risk) => risk.kind === kind && !isFindingAccepted(jetJob.spec, risk))
      .map((risk) => ({ ...risk, ...text })),
  );
  const [first] = open;
  if (!first) return undefined;
  const name = findingName(first);
  const others = open.length > 1 ? `, the first of ${open.length} findings` : "";
  return {
    check: "FindingNotAccepted",
    observed: `the stage "${withoutSecrets(first.stage)}" ${first.effect} (${name}${others})`,
    needed: "the finding's name in spec.acceptFindings",
    remedies: [{ action: first.remedy }, acceptFinding(jetJob, "accept the finding", name)],
  };
}
