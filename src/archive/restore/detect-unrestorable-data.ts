import { EngineError } from "../../engine/protocol/errors.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";

/** A data structure that the members rejected for a reason that another attempt does not change. */
export interface Unrestorable {
  readonly kind: string;
  readonly name: string;
  readonly cause: string;
  readonly lacksClass: boolean;
}

const missingClassPattern = /Serialization|ClassNotFound|NoClassDefFound|ClassCast/;
/** An index names an attribute that the values lack, or a configuration does not fit the data. */
const permanentRejectionPattern =
  /^(QueryException|IllegalArgumentException|InvalidConfigurationException|SplitBrainProtection)/;

/**
 * Restores one of the user's data structures.
 * @returns why the members rejected it, or undefined if it is restored
 * @throws any error that may go away by itself, such as a member that left
 */
export async function tryToRestore(
  { kind, name }: Pick<Unrestorable, "kind" | "name">,
  restore: () => Promise<void>,
): Promise<Unrestorable | undefined> {
  try {
    await restore();
    return undefined;
  } catch (error) {
    const lacksClass = error instanceof EngineError && missingClassPattern.test(error.kind);
    const isRejected = error instanceof EngineError && permanentRejectionPattern.test(error.kind);
    const isTooSmall = error instanceof ArchiveRefusedError && error.reason === "TooSmall";
    if (!(lacksClass || isRejected || isTooSmall)) throw error;
    return { kind, name, cause: error.message, lacksClass };
  }
}

const maxListedNames = 5;

/** @throws ArchiveRefusedError if the list is not empty. */
export function requireAllRestored(failed: readonly Unrestorable[]): void {
  const [first] = failed;
  if (!first) return;
  const names = failed.slice(0, maxListedNames).map(({ kind, name }) => `${kind} ${name}`);
  const more = failed.length > maxListedNames ? ` and ${failed.length - maxListedNames} more` : "";
  const remedy = failed.some(({ lacksClass }) => lacksClass)
    ? "add the classes of its values to spec.classPath, or remove its indexes and its OBJECT format from spec.config"
    : "correct its configuration in spec.config";
  const observed = `${names.join(", ")}${more} cannot be restored (${first.cause.slice(0, 400)})`;
  throw new ArchiveRefusedError("DataNotRestorable", observed, remedy);
}
