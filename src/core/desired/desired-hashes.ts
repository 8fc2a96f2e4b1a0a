import type { JetCluster } from "../../api/jet-cluster.ts";
import type { Engine } from "../evidence/capabilities.ts";
import type { Observation } from "../evidence/observation.ts";
import { readConfiguration, savedWith, sharedChanges } from "./config-changes.ts";
import { configFacts } from "./config-facts.ts";
import type { DesiredContext, OperatorsPart } from "./context.ts";
import { type EngineFiles, engineFiles } from "./engine-config.ts";
import { templateHash } from "./pod-template.ts";
import { restartHash, specHash } from "./spec-hash.ts";

export type DesiredHashes = Pick<
  Observation,
  "specHash" | "restartHash" | "templateHash" | "sharedChanges" | "savedWith" | "config"
>;

/**
 * Hashes of what this operator would make of the spec, whatever is under way in the cluster.
 * @param running The configuration files that the members have read; undefined where they are gone.
 */
export function desiredHashes(
  desired: OperatorsPart,
  cluster: JetCluster,
  engine: Engine,
  running: EngineFiles | undefined,
): DesiredHashes {
  const moment = { clientAccess: "open", worksOnArchive: false, disruptionsAllowed: 0 } as const;
  const context: DesiredContext = { ...desired, cluster, engine, ...moment };
  const files = engineFiles(context);
  const wanted = readConfiguration(files);
  // Mostly the very one that is wanted: to read it takes longer than to compare it.
  const read = running && (areSame(running, files) ? wanted : readConfiguration(running));
  const wantedFacts = configFacts(wanted);
  return {
    config: { running: read === wanted ? wantedFacts : read && configFacts(read), wanted: wantedFacts },
    specHash: specHash(context),
    restartHash: restartHash(context),
    templateHash: templateHash(context),
    sharedChanges: sharedChanges(read ?? {}, wanted),
    savedWith: { running: read && savedWith(read), wanted: savedWith(wanted) ?? {} },
  };
}

function areSame(a: EngineFiles, b: EngineFiles): boolean {
  return Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);
}
