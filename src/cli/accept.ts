import type { JetCluster } from "../api/jet-cluster.ts";
import { annotation } from "../api/names.ts";
import { report } from "./action.ts";
import { namespacedName, readCluster } from "./clusters.ts";
import { defineCommand } from "./command.ts";
import { annotate, edit, pausedNotice } from "./edit.ts";
import { Refused, UsageError } from "./errors.ts";
import { isAction, meaningOf, type Offer, offersOf } from "./offers.ts";
import { jsonText, rowsText } from "./terminal.ts";

const actions = Object.entries(meaningOf);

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
      throw new UsageError(`accept: action "${action}": accepted are ${Object.keys(meaningOf).join(", ")}`);
    }
    const session = call.connect();
    if (action === undefined) {
      const offers = offersOf(await readCluster(session, name));
      await call.terminal.print(call.json ? jsonText({ offers }) : offersText(call.terminal, offers));
      return 0;
    }
    let accepted = action;
    const { cluster, changed } = await edit(session, name, (now) => {
      const { action: offered, value } = offerOf(now, action);
      accepted = offered;
      return now.metadata.annotations?.[annotation.accept] === value ? [] : annotate(now, annotation.accept, value);
    });
    const says = `${changed ? "accepted" : "was accepted already"}: ${meaningOf[accepted]}`;
    return report(call, { cluster, changed, says, notes: pausedNotice(session, cluster) });
  },
});

function offerOf(cluster: JetCluster, action: Offer["action"]): Offer {
  const offers = offersOf(cluster);
  // For compatibility, lose-data also acknowledges a loss.
  const same = action === "lose-data" ? "acknowledge-loss" : action;
  const offer = offers.find((each) => each.action === action) ?? offers.find((each) => each.action === same);
  if (offer) return offer;
  if ((cluster.status?.observedGeneration ?? -1) < (cluster.metadata.generation ?? 0)) {
    throw new Refused(
      `${namespacedName(cluster)}: the operator has not taken up the last edit of the spec yet: try again in some seconds`,
    );
  }
  const asked = offers.length === 0 ? "nothing" : offers.map((each) => each.action).join(", ");
  throw new Refused(`${namespacedName(cluster)} does not ask for ${action} to be accepted; it asks for ${asked}`);
}

function offersText(terminal: Parameters<typeof rowsText>[0], offers: readonly Offer[]): string {
  if (offers.length === 0) return "Nothing is to be accepted now.\n";
  return rowsText(terminal, [["ACTION", "MEANS"], ...offers.map(({ action }) => [action, meaningOf[action]])]);
}
