/** Lets a restore begin whose pod was started beside the members (docs/design/stop-and-start.md#standby-pods). */

import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { podAddressPolicy } from "../../../engine/allowed-address-policy.ts";
import { exchange, type HttpLimits } from "../../../engine/rest/send-one-http-request.ts";
import type { ArchiveFacts } from "../../core/model/archive/archive-pvc-and-job-types.ts";

export interface StandbyRestoreState {
  /** The UID of the last Job whose pod confirmed the request. A new process repeats the request, which is harmless. */
  begunRestore?: string;
  /** The same for the restore of one map. */
  begunMapRestore?: string;
}

const limits: HttpLimits = { connectMillis: 2_000, totalMillis: 4_000, bodyBytes: 1_024, headerBytes: 4 * 1_024 };

/** Resolves to whether the pod has confirmed the request. */
export async function postToArchivePod(host: string, path: string, signal: AbortSignal): Promise<boolean> {
  const address = { host, port: port.archiveHealth };
  if (podAddressPolicy().refusal(address)) return false;
  const reply = await exchange(address, { method: "POST", path, body: "" }, limits, signal);
  return reply.known && reply.value.status === 200;
}

export function withBegunRestore(
  { begunRestore }: StandbyRestoreState,
  archive: ArchiveFacts | undefined,
): ArchiveFacts | undefined {
  return archive?.work && archive.work.uid === begunRestore
    ? { ...archive, work: { ...archive.work, isStandby: false } }
    : archive;
}
