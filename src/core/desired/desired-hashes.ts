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
 * Computes the hashes of what this operator would build from the spec. They do not depend on the operation in progress.
 * @param running The configuration files that the members have read, or undefined if the files no longer exist.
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
  // The running files usually equal the desired ones, and comparing them is faster than parsing them.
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
