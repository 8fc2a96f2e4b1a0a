import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../api/jetcluster/labels-annotations-and-names.ts";
import {
  actionDescriptions,
  isAction,
  type OfferedAcceptance,
  offeredAcceptances,
} from "../../views/acceptance-prompts.ts";
import { defineCommand } from "../command-definition.ts";
import { Refused, UsageError } from "../errors.ts";
import { namespacedName, readCluster } from "../fetch-clusters.ts";
import { annotationPatch, editCluster, pausedNotice } from "../patch-cluster.ts";
import { printEditResult } from "../print-patch-result.ts";
import { formatJson, formatTable } from "../terminal-output-formatting.ts";

const actions = Object.entries(actionDescriptions);

export const accept = defineCommand({
  name: "accept",
  description: "gives one-time consent to an action that requires it",
  details: `Sets the annotation ${annotation.accept}. Without an action, lists the pending actions and changes nothing.
You can only accept an action that the operator has requested, and only for the current version of the spec.

${actions.map(([action, meaning]) => `  ${action.padEnd(17)} ${meaning}`).join("\n")}`,
  positionals: [
    { name: "NAME", required: true },
    { name: "ACTION", required: false },
  ],
  options: {},
  examples: ["kubectl jet accept orders", "kubectl jet accept orders restore-archive"],
  accepts: { json: true, jetJobs: true },
  async run(call) {
    const [name = "", action] = call.positionals;
    if (action !== undefined && !isAction(action)) {
      throw new UsageError(`unknown action "${action}"; valid actions: ${Object.keys(actionDescriptions).join(", ")}`);
    }
    const session = call.connect();
    if (action === undefined) {
      const offers = offeredAcceptances(await readCluster(session, name));
      await call.terminal.print(call.json ? formatJson({ offers }) : formatAcceptances(call.terminal, offers));
      return 0;
    }
    let accepted = action;
    const { cluster, changed } = await editCluster(session, name, (current) => {
      const { action: offered, value } = requireAcceptance(current, action);
      accepted = offered;
      return current.metadata.annotations?.[annotation.accept] === value
        ? []
        : annotationPatch(current, annotation.accept, value);
    });
    const message = `${changed ? "accepted" : "already accepted"}: ${actionDescriptions[accepted]}`;
    return printEditResult(call, { cluster, changed, message, notes: pausedNotice(session, cluster) });
  },
});

function requireAcceptance(cluster: JetCluster, action: OfferedAcceptance["action"]): OfferedAcceptance {
  const offers = offeredAcceptances(cluster);
  // For compatibility, the action `lose-data` falls back to `acknowledge-loss` if only the latter is pending.
  const fallbackAction = action === "lose-data" ? "acknowledge-loss" : action;
  const offer = offers.find((each) => each.action === action) ?? offers.find((each) => each.action === fallbackAction);
  if (offer) return offer;
  if ((cluster.status?.observedGeneration ?? -1) < (cluster.metadata.generation ?? 0)) {
    throw new Refused(
      `${namespacedName(cluster)}: the operator has not processed the latest spec yet; try again in a few seconds`,
    );
  }
  const requestedActions = offers.length === 0 ? "none" : offers.map((each) => each.action).join(", ");
  throw new Refused(
    `${namespacedName(cluster)} is not waiting for you to accept ${action}; pending actions: ${requestedActions}`,
  );
}

function formatAcceptances(terminal: Parameters<typeof formatTable>[0], offers: readonly OfferedAcceptance[]): string {
  if (offers.length === 0) return "There is nothing to accept.\n";
  return formatTable(terminal, [
    ["ACTION", "MEANS"],
    ...offers.map(({ action }) => [action, actionDescriptions[action]]),
  ]);
}
