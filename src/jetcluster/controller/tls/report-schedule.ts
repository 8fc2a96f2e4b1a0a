/** How often the members' TLS reports are read. */

import type { Millis } from "../../../lib/millis.ts";
import type { TlsRecord } from "../../core/model/tls/tls-record.ts";
import { tlsTiming } from "../timing.ts";

/** Whether Ready or a save may be waiting for the members to confirm a recent change. */
export function areReportsAwaited(record: TlsRecord | undefined, now: Millis): boolean {
  if (!record?.isOpening && !record?.shutsClientsOut) return false;
  return now - record.generation < tlsTiming.awaitedForMillis;
}
