/** Chooses versions whose public image exists. From 5.4 on, Hazelcast publishes patch releases only for Enterprise. */

import type { Draft } from "./draft-spec-with-notes.ts";

const lastPatches: Readonly<Record<string, number>> = { "4.5": 4, "5.2": 5, "5.3": 8 };

/** Completes a tag that names only a minor version, such as `5.5` or `5.5-slim`. Other tags are returned unchanged. */
export function withPatchNumber(tag: string): string {
  return tag.replace(/^\d+\.\d+(?=-|$)/, (minor) => `${minor}.${lastPatches[minor] ?? 0}`);
}

/** Replaces a patch release that only Enterprise has with Community Edition's last one of the same minor version. */
export function useCommunityVersion(draft: Draft): void {
  const version = String(draft.get("version"));
  const available = withPatchNumber(version.replace(/\.\d+$/, ""));
  if (version.localeCompare(available, "en", { numeric: true }) <= 0) return;
  const tag = draft.get("image.tag");
  draft.set("version", available);
  if (tag !== undefined) draft.set("image.tag", String(tag).replace(version, available));
  draft.note(
    "warning",
    "spec.version",
    `is ${available}, because Community Edition has no ${version}. To keep that version, pass --license-secret`,
  );
}
