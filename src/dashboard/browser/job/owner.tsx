import type { JobOwner } from "../../job-api-types.ts";
import { Notice } from "../components/notice.tsx";

/** Says which JetJob, if any, manages a job that was opened by its ID. */
export function OwnerNotice({ owner }: { readonly owner: JobOwner }) {
  switch (owner.kind) {
    case "JetJob":
      return (
        <Notice tone="neutral" title={`This job belongs to the JetJob ${owner.name}`}>
          <p>
            Its revisions and snapshots are on <a href={owner.path}>the page of {owner.name}</a>.
          </p>
        </Notice>
      );
    case "DeletedJetJob":
      return (
        <Notice tone="neutral" title={`The JetJob ${owner.name} was deleted, and this job keeps its state`}>
          <p>Apply that JetJob again to continue the job.</p>
        </Notice>
      );
    case "None":
      return (
        <Notice tone="neutral" title="No JetJob manages this job">
          <p>To manage its revisions, apply a JetJob with its name and spec.adopt.</p>
        </Notice>
      );
    case "Unknown":
      return (
        <Notice tone="neutral" icon="lock" title="This job may belong to a JetJob, or to a deleted one">
          <p>To find out, you need the permission to list and watch JetJobs and ConfigMaps in its namespace.</p>
        </Notice>
      );
  }
}
