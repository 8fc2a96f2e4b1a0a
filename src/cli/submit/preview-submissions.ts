/** Builds the manifests that a dry run prints. */

import type { Session } from "../api-server-session.ts";
import { readCluster } from "../fetch-clusters.ts";
import { requireClusterAccepts, requireNoTwin } from "./check-cluster.ts";
import { manifestOf, type Submission, withOwnState } from "./read-submissions.ts";
import { checkWrite } from "./write-jet-job.ts";

interface Preview {
  readonly manifest: object;
  readonly notes: readonly string[];
}

/** Assumes that a job that the script upgrades exists as a JetJob. */
export function previewOffline(submission: Submission, namespace: string | undefined): Preview {
  const { name, spec, isUpgrade } = submission;
  const assumption =
    `This manifest assumes that the JetJob ${name} exists and keeps its state. A new JetJob needs the snapshot ` +
    `"${spec.startFrom?.snapshot}" in spec.startFrom. --dry-run=server checks which case applies.`;
  return preview(withOwnState(submission), namespace, isUpgrade ? [assumption] : []);
}

/** @throws Refused, or an error of the API server */
export async function previewOnServer(
  session: Session,
  clusterName: string,
  submissions: readonly Submission[],
): Promise<Preview[]> {
  const cluster = await readCluster(session, clusterName);
  const previews: Preview[] = [];
  for (const submission of submissions) {
    requireClusterAccepts(session, cluster, submission);
    const { job, note } = await checkWrite(session, submission);
    requireNoTwin(cluster, submission, job);
    const notes = [...(note ? [note] : []), ...describeNeededSnapshot(submission, job.spec)];
    previews.push(preview({ ...submission, spec: job.spec }, session.namespace, notes));
  }
  return previews;
}

function describeNeededSnapshot({ name, spec, isUpgrade }: Submission, stored: Submission["spec"]): string[] {
  const snapshot = spec.startFrom?.snapshot;
  if (!isUpgrade || stored.startFrom?.snapshot !== snapshot) return [];
  return [
    `submit does not export the snapshot "${snapshot}". Unless the JetJob ${name} has started from it already, it waits until that snapshot exists.`,
  ];
}

function preview(submission: Submission, namespace: string | undefined, notes: readonly string[]): Preview {
  return { manifest: manifestOf(submission, namespace), notes };
}
