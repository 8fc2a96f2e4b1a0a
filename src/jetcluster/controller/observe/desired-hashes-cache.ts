/**
 * Caches the hashes of what the operator would render from a spec. Rendering a cluster takes a millisecond, and the
 * hashes are needed several times per reconcile.
 */
import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Observation } from "../../core/model/observation.ts";
import type { Engine } from "../../core/model/spec/engine-capabilities.ts";

export type Hashes = Pick<
  Observation,
  "specHash" | "restartHash" | "templateHash" | "engineImage" | "sharedChanges" | "savedWith" | "config"
>;

/** Computes the hashes. See src/jetcluster/core/desired/hashes-and-config-changes.ts. */
export type ComputeHashes = (
  cluster: JetCluster,
  engine: Engine,
  /** The configuration that the members have read, by file name. */
  files: Readonly<Record<string, string>> | undefined,
) => Hashes;

export interface HashState {
  hashes?: { readonly inputs: string; readonly value: Hashes };
}

interface HashInputs {
  readonly cluster: JetCluster;
  readonly engine: Engine;
  readonly files: V1ConfigMap | undefined;
}

export function cachedHashes(state: HashState, compute: ComputeHashes, { cluster, engine, files }: HashInputs): Hashes {
  const inputs = `${hashKey(cluster, engine)} ${files?.metadata?.resourceVersion}`;
  if (state.hashes?.inputs !== inputs) state.hashes = { inputs, value: compute(cluster, engine, files?.data) };
  return state.hashes.value;
}

/** Returns a key that changes whenever an input of the hashes changes. */
export function hashKey({ metadata, spec }: JetCluster, engine: Engine): string {
  // The version, the resources and TLS can come from elsewhere, so the generation does not cover them.
  const resolved = [engine.version, JSON.stringify(spec.resources), spec.tls?.mode];
  return [metadata.uid, metadata.generation, metadata.annotations?.[annotation.restartAt], ...resolved].join(" ");
}
