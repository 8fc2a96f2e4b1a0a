/** Reports where a JetCluster differs from the old cluster because the input left a setting at its default. */

import type { Sources } from "./collect-sources.ts";
import type { Draft } from "./draft-spec-with-notes.ts";

export function noteChangedDefaults({ deployment }: Sources, draft: Draft): void {
  const ifUnset = (field: string, text: string) => {
    if (draft.get(field) === undefined) draft.note("changed", `spec.${field}`, text);
  };
  // Jet 4 always accepts uploads.
  if (!String(draft.get("version")).startsWith("4.")) {
    ifUnset(
      "resourceUpload",
      "defaults to true, so clients can upload code for Jet jobs. The engine's default is false",
    );
  }
  ifUnset("jvm.heapPercent", "defaults to 60% of the memory limit. Hazelcast's image uses 80%");
  if (deployment) {
    ifUnset("podSecurityContext.runAsUser", "defaults to 1000. Hazelcast's chart and operator use 65534");
  }
}
