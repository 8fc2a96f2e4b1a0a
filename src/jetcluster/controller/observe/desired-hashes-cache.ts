/**
 * Caches the hashes of what the operator would render from a spec. Rendering a cluster takes a millisecond, and the
 * hashes are needed several times per reconcile.
 */

import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredHashes } from "../../core/desired/hashes-and-config-changes.ts";
import type { SettingsRecord } from "../../core/model/settings/settings-record.ts";
import type { Engine } from "../../core/model/spec/engine-capabilities.ts";

/** Computes the hashes. See src/jetcluster/core/desired/hashes-and-config-changes.ts. */
export type ComputeHashes = (
  cluster: JetCluster,
  engine: Engine,
  /** The configuration that the members have read, by file name. */
  files: Readonly<Record<string, string>> | undefined,
  settings: SettingsRecord | undefined,
) => DesiredHashes;

export interface HashState {
  hashes?: { readonly inputs: string; readonly value: DesiredHashes };
}

interface HashInputs {
  readonly cluster: JetCluster;
  readonly engine: Engine;
  readonly files: V1ConfigMap | undefined;
  readonly settings?: SettingsRecord | undefined;
}

export function cachedHashes(
  state: HashState,
  compute: ComputeHashes,
  { cluster, engine, files, settings }: HashInputs,
): DesiredHashes {
  const inputs = `${hashKey(cluster, engine)} ${files?.metadata?.resourceVersion} ${JSON.stringify(settings)}`;
  if (state.hashes?.inputs !== inputs)
    state.hashes = { inputs, value: compute(cluster, engine, files?.data, settings) };
  return state.hashes.value;
}

/** Returns a key that changes whenever an input of the hashes changes. */
export function hashKey({ metadata, spec }: JetCluster, engine: Engine): string {
  // The version, the resources and TLS can come from elsewhere, so the generation does not cover them.
  const resolved = [engine.version, JSON.stringify(spec.resources), spec.tls?.mode];
  return [metadata.uid, metadata.generation, metadata.annotations?.[annotation.restartAt], ...resolved].join(" ");
}
