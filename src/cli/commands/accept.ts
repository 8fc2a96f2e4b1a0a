import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../api/jetcluster/names.ts";
import { namespacedName, readCluster } from "../clusters.ts";
import { defineCommand } from "../command.ts";
import { annotationPatch, editCluster, pausedNotice } from "../edit-cluster.ts";
import { printEditResult } from "../edit-result.ts";
import { Refused, UsageError } from "../errors.ts";
import { formatJson, formatTable } from "../terminal.ts";
import { actionDescriptions, isAction, type OfferedAcceptance, offeredAcceptances } from "../views/acceptances.ts";

const actions = Object.entries(actionDescriptions);

export const accept = defineCommand({
  name: "accept",
  about: "confirms once what the operator does only with your consent",
  details: `Sets the annotation ${annotation.accept}. Without an action: shows what can be accepted now, and changes nothing.
Only what the operator asks for can be accepted, and only for the present version of the spec.

${actions.map(([action, meaning]) => `  ${action.padEnd(17)} ${meaning}`).join("\n")}`,
  words: [
    { name: "NAME", needed: true },
    { name: "ACTION", needed: false },
  ],
  options: {},
  examples: ["kubectl jet accept orders", "kubectl jet accept orders restore-archive"],
  takes: { json: true },
  async run(call) {
    const [name = "", action] = call.words;
    if (action !== undefined && !isAction(action)) {
      throw new UsageError(`accept: action "${action}": accepted are ${Object.keys(actionDescriptions).join(", ")}`);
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
    const says = `${changed ? "accepted" : "was accepted already"}: ${actionDescriptions[accepted]}`;
    return printEditResult(call, { cluster, changed, says, notes: pausedNotice(session, cluster) });
  },
});

function requireAcceptance(cluster: JetCluster, action: OfferedAcceptance["action"]): OfferedAcceptance {
  const offers = offeredAcceptances(cluster);
  // For compatibility, lose-data also acknowledges a loss.
  const fallbackAction = action === "lose-data" ? "acknowledge-loss" : action;
  const offer = offers.find((each) => each.action === action) ?? offers.find((each) => each.action === fallbackAction);
  if (offer) return offer;
  if ((cluster.status?.observedGeneration ?? -1) < (cluster.metadata.generation ?? 0)) {
    throw new Refused(
      `${namespacedName(cluster)}: the operator has not taken up the last edit of the spec yet: try again in some seconds`,
    );
  }
  const requestedActions = offers.length === 0 ? "nothing" : offers.map((each) => each.action).join(", ");
  throw new Refused(
    `${namespacedName(cluster)} does not ask for ${action} to be accepted; it asks for ${requestedActions}`,
  );
}

function formatAcceptances(terminal: Parameters<typeof formatTable>[0], offers: readonly OfferedAcceptance[]): string {
  if (offers.length === 0) return "Nothing is to be accepted now.\n";
  return formatTable(terminal, [
    ["ACTION", "MEANS"],
    ...offers.map(({ action }) => [action, actionDescriptions[action]]),
  ]);
}
