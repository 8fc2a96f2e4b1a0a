import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { Observation } from "../model/observation.ts";
import type { SettingsRecord } from "../model/settings/settings-record.ts";
import type { Engine } from "../model/spec/engine-capabilities.ts";
import type { DesiredContext, OperatorSettings } from "./desired-state-inputs.ts";
import { parseEngineFiles, serializationSettings, sharedChanges } from "./engine-config/detect-full-restart-changes.ts";
import { configFacts } from "./engine-config/extract-safety-settings.ts";
import { type EngineFiles, engineFiles } from "./engine-config/render-config-files.ts";
import { engineImageReference } from "./pod/engine-container.ts";
import { templateHash } from "./pod/pod-template.ts";
import { compareSettings } from "./settings/compare-settings.ts";
import { settingsFileName } from "./settings/settings-file.ts";
import { restartHash, specHash } from "./spec-and-restart-hashes.ts";

export type DesiredHashes = Pick<
  Observation,
  "specHash" | "restartHash" | "templateHash" | "engineImage" | "sharedChanges" | "savedWith" | "config" | "settings"
>;

/**
 * Computes the hashes of what this operator would build from the spec. They do not depend on the operation in progress.
 * @param running The configuration files that the members have read, or undefined if the files no longer exist.
 */
export function desiredHashes(
  desired: OperatorSettings,
  cluster: JetCluster,
  engine: Engine,
  running: EngineFiles | undefined,
  settingsRecord?: SettingsRecord,
): DesiredHashes {
  const steadyState = { clientAccess: "open", worksOnArchive: false, disruptionsAllowed: 0 } as const;
  const context: DesiredContext = { ...desired, cluster, engine, settingsRecord, ...steadyState };
  const files = engineFiles(context);
  const desiredConfig = parseEngineFiles(files);
  // The running files usually equal the desired ones, and comparing them is faster than parsing them.
  const runningConfig = running && (areSameFiles(running, files) ? desiredConfig : parseEngineFiles(running));
  const desiredFacts = configFacts(desiredConfig);
  return {
    config: {
      running: runningConfig === desiredConfig ? desiredFacts : runningConfig && configFacts(runningConfig),
      desired: desiredFacts,
    },
    settings: compareSettings(context, running),
    specHash: specHash(context),
    restartHash: restartHash(context),
    templateHash: templateHash(context),
    engineImage: engineImageReference(context),
    sharedChanges: sharedChanges(runningConfig ?? {}, desiredConfig),
    savedWith: {
      running: runningConfig && serializationSettings(runningConfig),
      desired: serializationSettings(desiredConfig) ?? {},
    },
  };
}

function areSameFiles(a: EngineFiles, b: EngineFiles): boolean {
  return Object.keys({ ...a, ...b }).every((name) => name === settingsFileName || a[name] === b[name]);
}
