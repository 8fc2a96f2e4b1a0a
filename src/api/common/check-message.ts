/** The message of a condition holds the three parts of a failed check. The operator joins them, and the views show them apart again. */

import type { BlockedBy } from "./shared-status-schemas.ts";

type CheckParts = Pick<BlockedBy, "observed" | "needed" | "remedy">;

export function joinCheckMessage({ observed, needed, remedy }: CheckParts): string {
  return `${observed}. Needed: ${needed}. ${remedy}.`;
}

/** @returns undefined for any other message. A note in parentheses at its end stays with the remedy. */
export function splitCheckMessage(message: string): CheckParts | undefined {
  const [, observed, needed, remedy] = /^(.+?)\. Needed: (.+?)\. (.+?)\.?$/s.exec(message) ?? [];
  return observed && needed && remedy ? { observed, needed, remedy } : undefined;
}
