import { deadlineRequestPath, hurryRequestPath } from "../../../api/jetcluster/archive-pod-requests.ts";
import type { ClusterContext } from "../../core/model/cluster-context.ts";
import { halfwayToDeadline } from "../../core/model/spec/deletion-waivers.ts";
import type { ReconcilerDependencies } from "../reconcile-context.ts";

/**
 * Tells a save that began before a deletion about its deadline, and ends the copy of event journals halfway to it.
 * Each reconcile repeats the request, so none waits for the answer.
 */
export function hurrySave({ postToArchivePod }: ReconcilerDependencies, context: ClusterContext): void {
  const { operation } = context.ledger ?? {};
  if (operation?.step !== "Saving" || operation.archive === undefined) return;
  const halfway = halfwayToDeadline(context);
  if (halfway === undefined) return;
  const host = context.archive?.work?.address ?? "";
  const path = context.now < Date.parse(halfway) ? deadlineRequestPath : hurryRequestPath;
  postToArchivePod(host, path(operation.archive), new AbortController().signal).catch(() => false);
}
