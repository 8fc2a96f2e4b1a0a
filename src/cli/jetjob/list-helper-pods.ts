import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jobLabel } from "../../api/jetjob/labels-annotations-and-names.ts";
import { resources } from "../../kube/resource-types.ts";
import type { Session } from "../api-server-session.ts";
import type { Pod } from "../list-cluster-pods.ts";

/** Lists the pods that prepare a revision of the job or copy its snapshot, newest first. */
export async function listHelperPods({ client }: Session, { metadata: { namespace, name } }: JetJob): Promise<Pod[]> {
  const { items } = await client.list<Pod>(resources.pods, { namespace, labelSelector: `${jobLabel.job}=${name}` });
  const createdAt = ({ metadata }: Pod) => Date.parse(metadata.creationTimestamp ?? "") || 0;
  return items.toSorted((a, b) => createdAt(b) - createdAt(a));
}
