/** Which members have TLS, and how far they have applied its settings. */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { wantsTls } from "../../../../api/jetcluster/spec/tls.ts";
import type { TlsStage } from "../../../../api/jetcluster/tls-status.ts";
import type { Observation } from "../observation.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import { isTlsByDefault } from "./default-tls.ts";
import { admitsPlainByDefault } from "./plain-clients-by-default.ts";
import type { TlsFacts } from "./tls-facts.ts";
import type { TlsRecord } from "./tls-record.ts";

type Members = Pick<Observation, "cluster" | "statefulSet" | "pods">;

/** The members keep their files until the last pod with TLS is gone. */
export function needsTlsFiles({ cluster, statefulSet, pods }: Members): boolean {
  return wantsTls(cluster.spec) || statefulSet?.hasTls === true || pods.some(({ hasTls }) => hasTls);
}

export function hasMembers({ statefulSet, pods }: Members): boolean {
  return pods.length > 0 || (statefulSet?.replicas ?? 0) > 0;
}

/** Whether a member without TLS exists, or can be created at any moment. */
export function hasPlainMembers({ statefulSet, pods }: Members): boolean {
  return (
    pods.some(({ hasTls }) => !hasTls) || (statefulSet !== undefined && statefulSet.replicas > 0 && !statefulSet.hasTls)
  );
}

export function targetStage(spec: JetClusterSpec, record: Pick<TlsRecord, "networkTest"> | undefined): TlsStage {
  if (isTlsByDefault(spec) && admitsPlainByDefault(spec, record?.networkTest)) return "RequiredOfMembers";
  return ({ Required: "Required", AllowPlainClients: "RequiredOfMembers", Disabled: "Accepted" } as const)[
    spec.tls?.mode ?? "Disabled"
  ];
}

/** A member that is not running reads the current files when it starts, so nothing waits for it. */
export function podsBehind({ pods }: Members, { record, reports }: TlsFacts): PodFacts[] {
  return pods.filter(
    ({ name, hasTls, startedAt }) =>
      hasTls && startedAt !== undefined && (!record || reports.get(name)?.generation !== record.generation),
  );
}

export function plainClients({ reports }: TlsFacts): string[] {
  return [...new Set([...reports.values()].flatMap((report) => report.plainClients))].sort();
}

/** The members then depend on no NetworkPolicy. */
export function requiresTlsOfEveryone({ tls }: Pick<Observation, "tls">): boolean {
  return tls?.record?.stage === "Required";
}
