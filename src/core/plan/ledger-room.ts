import { unfinishedJobs } from "../evidence/jobs.ts";
import type { JobFacts } from "../evidence/observation.ts";
import { recordedStatements } from "../evidence/sql-statement.ts";
import { isOfOtherLine } from "./archive-restore.ts";
import { ledgerOf } from "./evidence.ts";
import type { Gate } from "./gates.ts";

/** Kubernetes refuses an object with more than 256 KiB of annotations; the other ones are small. */
const mostBytes = 250_000;
/** Of a job's id, quorum and field names, in the list of those that were suspended and in that of the archive. */
const bytesOfJob = 150;
/** The same again of one that neither runs nor rests: it is listed once more, with its last snapshot, where it is not waited for. */
const timesListed = ({ status }: JobFacts) => (status === "RUNNING" || status === "SUSPENDED" ? 1 : 2);

const bytesOf = (list: readonly object[] = []) => Buffer.byteLength(JSON.stringify(list));

/** A stop writes each job into the ledger: that must not be refused when the cluster stands still already. */
export const ledgerHasRoom: Gate = (observation) => {
  const jobs = unfinishedJobs(observation);
  const { jobs: memory, operation, version = observation.engine.version } = ledgerOf(observation) ?? {};
  // The next start lists by name what is to be submitted again.
  const timesNamed = isOfOtherLine(observation, { version }) ? 2 : 1;
  const listed = jobs.reduce((sum, job) => {
    const name = Buffer.byteLength(JSON.stringify(job.name ?? ""));
    return sum + timesListed(job) * (bytesOfJob + timesNamed * name);
  }, 0);
  // The archive's list repeats why some of them wait.
  const reasons = bytesOf(memory?.waiting);
  const others = Buffer.byteLength(observation.statefulSet?.ledgerText ?? "") - bytesOf(operation?.busy);
  // The archive's list has the statements of SQL jobs, and so has the next start.
  const statements = timesNamed * Buffer.byteLength(JSON.stringify([...recordedStatements(jobs).values()]));
  const bytes = others + reasons + listed + statements;
  if (bytes <= mostBytes) return undefined;
  return {
    check: "TooManyJobs",
    observed: `${jobs.length} jobs have not ended: their list would have about ${Math.ceil(bytes / 1_000)} kB`,
    needed: `a list of at most ${mostBytes / 1_000} kB, which Kubernetes keeps with the StatefulSet`,
    remedy: "cancel jobs that are not needed any more, or divide them among several JetClusters",
  };
};
