/**
 * Gives TLS to a cluster whose spec does not mention it (docs/design/tls.md#default). This cannot be a default of the CRD, which
 * would restart every existing cluster and lock its clients out.
 */

import { isTestedVersion } from "../../../../api/common/tested-versions.ts";
import type { JetCluster, JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { Observation } from "../observation.ts";
import { mayHaveState, recoverState } from "../reconstruct-lost-ledger.ts";
import type { TlsRecord } from "./tls-record.ts";

/** `New`: nothing has been written yet, so the cluster can still do without. `Kept`: the cluster has TLS for good. */
type Origin = "New" | "Kept";

type ResolvedSpec = JetClusterSpec & { readonly tls?: { readonly byDefault?: Origin } };

/** @returns undefined unless `spec.tls` was filled in by `withDefaultTls` */
export const defaultTlsOrigin = (spec: ResolvedSpec) => spec.tls?.byDefault;
export const isTlsByDefault = (spec: JetClusterSpec) => defaultTlsOrigin(spec) !== undefined;

/** Also works for a cluster as it is stored, whose spec does not show the default. */
export function hasUnchosenTls({ spec, status }: JetCluster): boolean {
  return spec.tls ? isTlsByDefault(spec) : status?.tls !== undefined;
}

/** Returns the field that rules out the TLS agent. The API server checks it only against a `spec.tls` that is written out. */
export function fieldAgainstTls({ licenseKeySecretRef, config, image }: JetClusterSpec): string | undefined {
  if (licenseKeySecretRef) return "spec.licenseKeySecretRef";
  if (config?.hazelcast?.["tpc"] !== undefined) return "spec.config.hazelcast.tpc";
  return /(hazelcast|jet)-enterprise/.test(image?.repository ?? "") ? "spec.image.repository" : undefined;
}

type Traces = Pick<Observation, "cluster" | "engine" | "statefulSet" | "pods" | "earlierPods" | "claims" | "archive">;

export interface DefaultTlsInputs {
  readonly record: TlsRecord | undefined;
  /** False if the operator could not write the certificates of a new cluster. */
  readonly mayIssue: boolean;
}

/** Other caches use the spec as their key, so equal inputs must return the same object. */
const resolvedSpecs = new WeakMap<JetClusterSpec, ResolvedSpec>();

/** Returns the cluster with the default in `spec.tls`. Whether its clients need a certificate is up to `targetStage`. */
export function withDefaultTls(traces: Traces, inputs: DefaultTlsInputs): JetCluster {
  const { cluster } = traces;
  const byDefault = cluster.spec.tls ? undefined : findOrigin(traces, inputs);
  if (!byDefault) return cluster;
  const known = resolvedSpecs.get(cluster.spec);
  const spec: ResolvedSpec =
    known?.tls?.byDefault === byDefault ? known : { ...cluster.spec, tls: { mode: "Required", byDefault } };
  resolvedSpecs.set(cluster.spec, spec);
  return { ...cluster, spec };
}

/** Any trace of TLS keeps it on, so that no lost object turns it off. Only `Disabled` does, which the record remembers. */
function findOrigin(traces: Traces, { record, mayIssue }: DefaultTlsInputs): Origin | undefined {
  const { cluster, engine, statefulSet, pods } = traces;
  if (record) return record.isWanted ? "Kept" : undefined;
  if (statefulSet?.hasTls || pods.some(({ hasTls }) => hasTls)) return "Kept";
  if (statefulSet) return undefined;
  if (cluster.status?.tls) return "Kept";
  const recovered = recoverState(traces as Observation);
  if (mayHaveState(traces, recovered)) return recovered?.hasTls && pods.length === 0 ? "Kept" : undefined;
  return mayIssue && isTestedVersion(engine.version) && !fieldAgainstTls(cluster.spec) ? "New" : undefined;
}
