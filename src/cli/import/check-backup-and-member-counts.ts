/** Checks the limits that involve two settings, which the engine's schema cannot express. */

import { maxBackupCount } from "../../api/common/validation-limits.ts";
import { spec } from "../../api/jetcluster/spec/spec.ts";
import type { Draft } from "./draft-spec-with-notes.ts";
import { asTree, type Tree } from "./yaml-tree.ts";

export function checkBackupTotals(config: Tree, prefix: string, draft: Draft): void {
  for (const [section, structures] of Object.entries(config)) {
    for (const [name, structure] of Object.entries(asTree(structures))) {
      const { "backup-count": sync = 1, "async-backup-count": async } = asTree(structure);
      if (Number(sync) + Number(async) > maxBackupCount) {
        const text = `backup-count ${sync} plus async-backup-count ${async} must be at most ${maxBackupCount}`;
        draft.note("error", `${prefix}${section}.${name}`, text);
      } else if (Number(sync) === 0 && Number(async) > 0) {
        const text =
          "has only asynchronous backups, so a member's failure loses acknowledged writes. Set backup-count to 1 or more";
        draft.note("warning", `${prefix}${section}.${name}`, text);
      }
    }
  }
}

export function checkProtectionMinimums(config: Tree, prefix: string, draft: Draft): void {
  // Parsing applies the default. An invalid number is reported with the rest of the spec.
  const replicas = spec.shape.replicas.safeParse(draft.get("replicas")).data;
  if (!replicas) return;
  for (const [name, protection] of Object.entries(asTree(config["split-brain-protection"]))) {
    const { enabled, "minimum-cluster-size": minimum = 2, "function-class-name": ownFunction } = asTree(protection);
    if (enabled === true && ownFunction === undefined && Number(minimum) > replicas) {
      draft.note(
        "warning",
        `${prefix}split-brain-protection.${name}.minimum-cluster-size`,
        `is ${minimum}, but spec.replicas is ${replicas}, so the operations that it protects would fail. ` +
          "Raise spec.replicas, or lower the minimum",
      );
    }
  }
}
