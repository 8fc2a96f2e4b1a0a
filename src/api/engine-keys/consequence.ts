import type { Decision } from "./decision.ts";

/** Describes, for the API documentation, how a change of the key affects a running cluster. */
export function consequenceText(decision: Decision): string {
  switch (decision.kind) {
    case "OneByOne":
      return "A change causes a rolling restart.";
    case "Together":
      return `A change causes a full restart, because ${decision.because}.${stateText[decision.state]}`;
    case "Owned":
      return `Managed by the operator: ${decision.instead}.`;
    case "Named":
      return `Settings by name. A change causes a rolling restart${exceptionsOf(decision.keys)}.`;
    case "Section":
      return "See the keys in this section.";
    default:
      return decision satisfies never;
  }
}

const stateText = {
  Kept: "",
  KeptAtFirst: " Replacing an existing value makes saved state unreadable.",
  Lost: " Saved state cannot be read after a change.",
} as const;

function exceptionsOf(keys: Readonly<Record<string, Decision>>): string {
  const names = Object.keys(keys);
  return names.length === 0 ? "" : `, or a full restart for ${names.join(", ")}`;
}
