/** The annotation with which a user creates or deletes a named copy of a JetJob's state. */

import { detachedSnapshotName } from "../../hazelcast/detached-snapshots.ts";
import { group } from "../common/api-group-and-kind-names.ts";

export const snapshotAnnotation = `${group}/snapshot`;

export const maxNamedSnapshots = 20;

export const snapshotLabelRule =
  'a label has 1 to 63 characters (a-z, 0-9 and "-"), and is not "r" followed by a number, which names the copy of an upgrade';

function isSnapshotLabel(label: string): boolean {
  return /^(?!r\d+$)[-a-z0-9]{1,63}$/.test(label);
}

/** A restore of one job can also leave a detached snapshot, which no label may create. */
export function isLabelFor(action: SnapshotRequest["action"], label: string): boolean {
  const [plain = ""] = label.split(".");
  return isSnapshotLabel(action === "delete" && label === detachedSnapshotName(plain) ? plain : label);
}

export const namedSnapshot = (jetJob: string, label: string) => `${jetJob}.${label}`;

/** Returns the label in a snapshot's name, or undefined if it is not a named snapshot of this JetJob. */
export function labelOfSnapshot(jetJob: string, snapshot: string): string | undefined {
  const label = snapshot.slice(jetJob.length + 1);
  return snapshot === namedSnapshot(jetJob, label) && isLabelFor("delete", label) ? label : undefined;
}

export interface SnapshotRequest {
  readonly action: "create" | "delete";
  readonly label: string;
}

/** Parses `ACTION:LABEL`. Any text may follow a second colon, so that the same request can be made again. */
export function parseSnapshotRequest(value: string): SnapshotRequest | undefined {
  const [action, label = ""] = value.split(":");
  return (action === "create" || action === "delete") && isLabelFor(action, label) ? { action, label } : undefined;
}
