import * as z from "zod";
import { archive, type Ledger, suspendedJob, suspendedJobs, unsaved, waitingJob } from "./ledger.ts";

const stampSchema = z.object({
  uid: z.string(),
  epoch: z.int(),
  clusterName: z.string(),
  version: z.string(),
  quorumBase: z.int(),
  formedSize: z.int().optional(),
  archive: archive.optional(),
  /** The engine's cluster that has what was done since the archive; any other has lost it. None: it is lost already. */
  clusterId: z.string().optional(),
  /** It was deleted without being saved. */
  unsaved: unsaved.optional(),
  /** All that there is of it is the archive, and it comes back from there: it stops, is stopped, or is being restored. */
  stopped: z.literal(true).optional(),
  /** The operator suspends them and lets them go on: the engine does not tell them from a user's. */
  suspended: z.array(suspendedJob).optional(),
  /** They were stopped with the cluster, and the engine does not start them again by itself. */
  waiting: z.array(waitingJob).optional(),
});

/** What a claim says of the cluster whose data lie on it. */
export type Stamp = z.output<typeof stampSchema>;

export function stampOf(ledger: Ledger, clusterName: string): Stamp {
  const { uid, epoch, version, quorumBase, formedSize, clusterId, stateLost } = ledger;
  const { archive: saved, jobs, unsaved: lost } = ledger;
  const suspended = suspendedJobs(ledger);
  const waiting = jobs?.waiting.filter(({ by }) => by === "Stop") ?? [];
  return {
    ...{ uid, epoch, clusterName, version, quorumBase },
    ...(formedSize !== undefined && { formedSize }),
    ...(saved && { archive: saved, ...(clusterId !== undefined && !stateLost && { clusterId }) }),
    ...(lost && { unsaved: lost, ...(clusterId !== undefined && { clusterId }) }),
    ...(saved && isOnlyInArchive(ledger) && { stopped: true as const }),
    ...(suspended.length > 0 && { suspended: [...suspended] }),
    ...(waiting.length > 0 && { waiting }),
  };
}

/** From the write on by which all members go, and until the first job goes on from what was restored. */
function isOnlyInArchive({ stopped, operation }: Ledger): boolean {
  if (operation?.kind === "Start") return operation.archive !== undefined && operation.step !== "Releasing";
  return (stopped ?? (operation?.step === "Halting" ? operation : undefined))?.lossless === true;
}

/** @returns undefined for a claim without a readable stamp. */
export function readStamp(annotation: string | undefined): Stamp | undefined {
  if (annotation === undefined) return undefined;
  try {
    return stampSchema.safeParse(JSON.parse(annotation)).data;
  } catch {
    return undefined;
  }
}
