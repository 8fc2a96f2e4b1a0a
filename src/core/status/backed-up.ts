import type { JetClusterStatus } from "../../api/jet-cluster.ts";
import { statusLimit } from "../../api/limits.ts";
import type { ArchiveWork } from "../evidence/archive.ts";
import { describeCommand, logCommand } from "../evidence/commands.ts";
import type { Archive } from "../ledger.ts";
import { partLossOf } from "../plan/part-lost.ts";
import { backupNameFree } from "../plan/preconditions.ts";
import { neverMade } from "../plan/running-backups.ts";
import type { Assessment, Verdict } from "./assessment.ts";
import { cut, secondsOf } from "./text.ts";

const type = "BackedUp";

/** Reports whether the last backup of the running cluster succeeded, and the time of the newest good backup. */
export function backedUp(a: Assessment): Verdict {
  const { ledger, cluster } = a;
  const { archive } = ledger ?? {};
  const never = whyNeverMade(a);
  if (never) return { type, status: "False", ...never };
  const there = archive ? `The newest good ${contentOf(archive)}.${bucketText(a)}` : "There is none to go back to.";
  const failure = currentFailure(a) ?? earlierFailure(a);
  if (failure) {
    const command = "command" in failure ? ` (${failure.command})` : "";
    return { type, status: "False", reason: "LastBackupFailed", message: `${failure.message}${command}. ${there}` };
  }
  const undecided = whyUndecided(a);
  if (undecided) {
    const message = `No backup is made by itself before you have decided what the cluster goes on with: ${undecided.message}. ${there}`;
    return { type, status: "False", reason: undecided.reason, message };
  }
  if (archive) return { type, status: "True", reason: "BackupKept", message: there };
  const isScheduled = cluster.spec.backup?.schedule !== undefined;
  const message = isScheduled
    ? "The first backup comes by schedule."
    : "No backup is made before somebody asks for one.";
  return { type, status: "Unknown", reason: "NoBackupYet", message };
}

export function backupInBucketOf({ ledger, cluster }: Assessment): Pick<JetClusterStatus, "backupInBucket"> {
  if (!ledger?.inBucket || !cluster.spec.backup?.to) return {};
  return { backupInBucket: { copiedSince: ledger.inBucket.at, location: ledger.inBucket.location } };
}

function bucketText({ ledger, cluster }: Assessment): string {
  if (!cluster.spec.backup?.to || ledger?.archive?.location !== undefined) return "";
  const { at } = ledger?.inBucket ?? {};
  return ` It is on the volume alone; ${at === undefined ? "none is known to be in the bucket" : `the bucket has the state of ${at}`}.`;
}

const isAtWork = ({ phase }: ArchiveWork) => phase === "Starting" || phase === "Ready";

/** The time allowed for scheduling the pod, mounting the volume and pulling the image. */
const startMillis = 300_000;

/**
 * Reports a backup Job that does not start. Kubernetes lets it wait until its deadline and starts no other backup
 * meanwhile.
 */
function whyUnstarted({ observation, cluster }: Assessment, backups: readonly ArchiveWork[]): Failure | undefined {
  const late = backups.find(({ unstarted }) => unstarted && observation.now - unstarted.since > startMillis);
  if (!late) return undefined;
  const { pod, name, unstarted } = late;
  const why = unstarted?.why ?? (pod ? "its pod may wait for a volume, a Secret or a ConfigMap" : "it has no pod");
  const ref = { namespace: cluster.metadata.namespace, name: pod?.name ?? name };
  return { message: `A backup does not start: ${why}`, command: describeCommand(pod ? "pod" : "job", ref) };
}

interface Failure {
  readonly message: string;
  /** The command that shows the details. It works only while the Job exists. */
  readonly command: string;
}

/** The failure of a backup Job that still exists. */
function currentFailure(a: Assessment): Failure | undefined {
  const made = (a.observation.archive?.backups ?? []).filter(({ deleting }) => !deleting);
  const waits = whyUnstarted(a, made.filter(isAtWork));
  if (waits) return waits;
  const stuck = made.find((backup) => isAtWork(backup) && backup.trouble !== undefined);
  const [last] = made.filter((backup) => !isAtWork(backup)).sort((x, y) => (y.endedAt ?? 0) - (x.endedAt ?? 0));
  const failed = stuck ?? (last?.phase === "Failed" ? last : undefined);
  if (!failed) return undefined;
  const { namespace } = a.cluster.metadata;
  const { name, trouble = "its pod is gone", failedIn } = failed;
  return {
    message: `${failed === stuck ? "A backup fails and is tried again" : "The last backup failed"}: ${trouble}`,
    command: failedIn
      ? logCommand({ namespace, name: failedIn.pod }, failedIn.container)
      : describeCommand("job", { namespace, name }),
  };
}

/** A failure outlives its Job. Only a backup that succeeds afterwards clears it. */
function earlierFailure({ cluster, observation }: Assessment): JetClusterStatus["lastBackupFailure"] {
  const failure = cluster.status?.lastBackupFailure;
  if (!failure) return undefined;
  const succeeded = (observation.archive?.backups ?? []).filter(({ phase }) => phase === "Succeeded");
  return succeeded.some(({ endedAt = 0 }) => endedAt >= Date.parse(failure.since)) ? undefined : failure;
}

export function lastBackupFailureOf(a: Assessment): Pick<JetClusterStatus, "lastBackupFailure"> {
  if (!a.cluster.spec.backup) return {};
  const [current, earlier] = [currentFailure(a), earlierFailure(a)];
  if (!current) return earlier ? { lastBackupFailure: earlier } : {};
  const since = earlier?.since ?? secondsOf(a.observation.now);
  return { lastBackupFailure: { since, message: cut(current.message, statusLimit.text) } };
}

type Why = Pick<Verdict, "reason" | "message">;

function whyNeverMade({ observation }: Assessment): Why | undefined {
  const never = neverMade(observation) ?? backupNameFree(observation);
  if (never)
    return { reason: never.check, message: `No backup is made: ${never.observed}. What helps: ${never.remedy}.` };
  const refused = observation.refused.find(({ object }) => object.startsWith("CronJob/"));
  if (!refused) return undefined;
  const message = `The API server does not accept ${refused.object}, which makes the backups: ${refused.says}`;
  return { reason: "ChildRefused", message };
}

function whyUndecided({ ledger, observation }: Assessment): Why | undefined {
  if (ledger?.stateLost) return { reason: "StateLost", message: "see StateLost" };
  const partLost = ledger && partLossOf(observation, ledger);
  if (!partLost) return undefined;
  const message = `a part ${partLost.certain ? "is" : "may be"} lost (${partLost.says})`;
  return { reason: "StatePartlyLost", message };
}

function contentOf({ generation, at, live }: Archive): string {
  return live ? `one, ${generation}, has the state of ${at}` : `one is the archive that a stop saved ${at}`;
}
