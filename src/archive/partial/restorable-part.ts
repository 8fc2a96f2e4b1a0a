import type { ClusterMaps } from "../../engine/maps/client.ts";
import type { LoadOptions } from "../restore/load-options.ts";
import type { Collection } from "./local-copy.ts";

/** One map, or the state of one job. `check` and `write` return warnings for the user. */
export interface RestorablePart {
  readonly collections: readonly Collection[];
  readonly targetMap: string;
  /** Throws if the target must not be written. It changes nothing. */
  check(maps: ClusterMaps): Promise<string[]>;
  write(maps: ClusterMaps, options: LoadOptions): Promise<string[]>;
  /** Frees what a failed `write` has left, if that is of no use. */
  cleanUp?(maps: ClusterMaps): Promise<void>;
}
