import { readFileSync } from "node:fs";
import { auditLog } from "../../../cluster/paths.ts";

/** A request as recorded in the API server's audit log. */
export interface AuditedRequest {
  readonly verb: string;
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  /** When the request was received. This and `answeredAt` are in milliseconds since the epoch. */
  readonly at: number;
  readonly answeredAt: number;
  readonly code: number | undefined;
  readonly isDryRun: boolean;
  /** The request body. It is recorded only for patches of StatefulSets. */
  readonly body: unknown;
}

interface AuditEvent {
  readonly verb: string;
  readonly stage: string;
  readonly requestURI: string;
  readonly user: { readonly username: string };
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly objectRef?: {
    readonly resource: string;
    readonly subresource?: string;
    readonly namespace?: string;
    readonly name?: string;
  };
  readonly responseStatus?: { readonly code?: number };
  readonly requestObject?: unknown;
}

/**
 * Reads from the audit log the requests of all users whose name starts with `user`, received at or after `since`
 * (milliseconds since the epoch).
 */
export function readAuditedRequests(user: string, since: number): AuditedRequest[] {
  return readFileSync(auditLog, "utf8")
    .split("\n")
    .filter((line) => line.includes(`"${user}`))
    .map((line) => JSON.parse(line) as AuditEvent)
    .filter((event) => event.user.username.startsWith(user) && Date.parse(event.requestReceivedTimestamp) >= since)
    .map(
      ({ verb, requestURI, objectRef, requestReceivedTimestamp, stageTimestamp, responseStatus, requestObject }) => ({
        verb,
        resource: [objectRef?.resource, objectRef?.subresource].filter(Boolean).join("/"),
        namespace: objectRef?.namespace,
        name: objectRef?.name,
        at: Date.parse(requestReceivedTimestamp),
        answeredAt: Date.parse(stageTimestamp),
        code: responseStatus?.code,
        isDryRun: requestURI.includes("dryRun=All"),
        body: requestObject,
      }),
    );
}
