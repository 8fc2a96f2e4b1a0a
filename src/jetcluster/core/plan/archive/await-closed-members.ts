import type { StopOperation } from "../../ledger/operation.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { fileUpdateMillis, mustMembersShutClientsOut, podsAwaited } from "../../model/tls/client-gate.ts";
import { type Step, waitFor } from "../step/step.ts";
import { abortStop } from "./abort-save.ts";

/** The files normally arrive within this time, although the reports do not. A save with a deadline waits no longer. */
const hurriedMillis = 5_000;

/**
 * Holds up the save of a cluster that cannot become PASSIVE until the members refuse clients, if nothing else keeps those
 * out. The save itself notices only a client that is connected at its start or at its end.
 */
export function awaitClosedMembers(context: LedgerContext, { startedAt }: StopOperation): Step | undefined {
  const { tls, now } = context;
  if (!tls?.record || !mustMembersShutClientsOut(context, tls.record)) return undefined;
  const open = tls.record.shutsClientsOut ? podsAwaited(context, tls) : context.pods;
  if (open.length === 0) return undefined;
  const observed = `a job cannot be suspended, and clients may still write to ${open.map(({ name }) => name).join(", ")}`;
  const { requiresClientsGone } = stopPolicy(context);
  // A member that never reports is awaited for `fileUpdateMillis`, which must not count as a failure.
  if (now - Date.parse(startedAt) >= (requiresClientsGone ? 2 * fileUpdateMillis : hurriedMillis))
    return requiresClientsGone ? abortStop(context, `${observed}; see the condition TlsInEffect`) : undefined;
  return waitFor({
    check: "TlsChanging",
    observed,
    needed: "members that refuse clients, before the save begins",
    remedies: [{ action: "wait: the members normally confirm that within ten seconds" }],
  });
}
