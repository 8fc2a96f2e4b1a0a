/** The options of `kubectl jet backup restore` that select one map or job. */

import { isInternal } from "../../hazelcast/data-structure-config.ts";
import type { Options, OptionValues } from "../command-definition.ts";
import { UsageError } from "../errors.ts";
import { bucketOfOption } from "./choose-backup-source.ts";

export const partOptions = {
  map: {
    type: "string",
    value: "MAP",
    multiple: true,
    description: "restore only this map, into the running cluster; can be repeated",
  },
  job: { type: "string", value: "JOB", description: "restore only this job's state, as a snapshot for spec.startFrom" },
  as: { type: "string", value: "OTHER", description: "the map to write to, or the JetJob to name the snapshot after" },
  replace: { type: "boolean", description: "discard the entries that the map has now" },
  "allow-side-effects": { type: "boolean", description: "let the map's MapStore or event journal see the writes" },
  "original-gone": {
    type: "boolean",
    description:
      "with --job, and --as or --bucket-of: the backed-up job never runs again, so its last output is committed",
  },
  "bucket-of": bucketOfOption,
} as const satisfies Options;

export interface RestoredPart {
  readonly kind: "map" | "job";
  readonly name: string;
  readonly as: string;
  readonly replace?: true | undefined;
  readonly allowSideEffects?: true | undefined;
  /** Set for a job whose original may still run. */
  readonly isDetached?: true;
}

const mapFlags = ["replace", "allow-side-effects"] as const;
type Values = OptionValues<typeof partOptions> & { readonly "new-volume"?: true; readonly "suspend-jobs"?: true };

/**
 * @returns an empty list if the whole cluster is to be restored
 * @throws UsageError
 */
export function parseParts(values: Values): RestoredPart[] {
  const reject = (flags: readonly (keyof Values)[], problem: string) => {
    const given = flags.find((flag) => values[flag] !== undefined);
    if (given) throw new UsageError(`--${given} ${problem}`);
  };
  const names = [...new Set(values.map ?? (values.job === undefined ? [] : [values.job]))];
  if (values.job === undefined) reject(["original-gone"], "needs --job");
  if (values.map === undefined) reject(mapFlags, "needs --map");
  else reject(["job"], "cannot be combined with --map; to restore a job with its maps, use spec.startFrom.copy");
  if (names.length === 0) {
    reject(["as", "bucket-of"], "needs --map or --job");
    return [];
  }
  const kind = values.map === undefined ? "job" : "map";
  reject(["new-volume", "suspend-jobs"], `applies to the whole cluster, and cannot be combined with --${kind}`);
  if (names.length > 1) reject(["as"], "names one map, and cannot be combined with a repeated --map");
  return names.map((name) => {
    const { as = name } = values;
    if (name === "" || as === "") throw new UsageError(`--${name === "" ? kind : "as"} must not be empty`);
    if (kind === "map" && isInternal(as))
      throw new UsageError(
        `invalid map "${as}": names that begin with __ or hz: belong to Hazelcast; set another with --as`,
      );
    const isCopy = kind === "job" && (values["bucket-of"] !== undefined || as !== name);
    const detached = isCopy && !values["original-gone"] && { isDetached: true as const };
    return { kind, name, as, replace: values.replace, allowSideEffects: values["allow-side-effects"], ...detached };
  });
}

/** @throws UsageError */
export function requireSnapshotName({ kind, as }: RestoredPart): void {
  if (kind === "job" && !/^[!-~]{1,200}$/.test(as))
    throw new UsageError(
      `a snapshot cannot be named after "${as}"; set --as to at most 200 ASCII characters without spaces`,
    );
}
