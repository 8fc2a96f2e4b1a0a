import { countText } from "../evidence/amounts.ts";
import { presentSize } from "../evidence/sizes.ts";
import { sidesText } from "../evidence/views.ts";
import { type Assessment, largest, ofStopped, type Verdict } from "./assessment.ts";

/** False during a split, with the sides in the message. Unknown while members are joining or do not respond. */
export function singleView(a: Assessment): Verdict {
  const type = "SingleView";
  const stopped = ofStopped(a, type);
  if (stopped) return stopped;
  const { views, joining, unknown } = a.views;
  if (views.length > 1) {
    return {
      type,
      status: "False",
      reason: "ViewsDiffer",
      message: `Members disagree on who is connected: ${sidesText(a.views)}.`,
    };
  }
  const size = presentSize(a.observation);
  const seen = largest(a.views)?.members.length ?? 0;
  if (joining.length > 0 || seen !== size) {
    return {
      type,
      status: "Unknown",
      reason: "Converging",
      message: `${seen} of ${countText(size, "member")} ${seen === 1 ? "is" : "are"} connected.`,
    };
  }
  if (unknown.length > 0) {
    return { type, status: "Unknown", reason: "MembersUnknown", message: `No answer from ${unknown.join(", ")}.` };
  }
  const message =
    size === 0
      ? "All members are being stopped."
      : size === 1
        ? "The only member is ready."
        : `All ${size} members are connected.`;
  return { type, status: "True", reason: "OneView", message };
}
