import type { TlsMode } from "../../../../src/api/jetcluster/spec/tls.ts";
import type { TlsStage } from "../../../../src/api/jetcluster/tls-status.ts";
import type { TlsReport } from "../../../../src/hazelcast/agent/tls-report.ts";
import type { Observation } from "../../../../src/jetcluster/core/model/observation.ts";
import { holders, issuedNow } from "../../../../src/jetcluster/core/model/tls/certificate-holders.ts";
import { withDefaultTls } from "../../../../src/jetcluster/core/model/tls/default-tls.ts";
import type { TlsFacts } from "../../../../src/jetcluster/core/model/tls/tls-facts.ts";
import type { TlsRecord } from "../../../../src/jetcluster/core/model/tls/tls-record.ts";
import { type Case, clusterUid, now, observe } from "./observation-fixture.ts";

/** By default, every member has TLS and reports the record's generation, and all certificates are new. */
export interface TlsCase extends Case {
  readonly mode: TlsMode;
  /** Without it, there is no record. */
  readonly stage?: TlsStage;
  /** The ordinals of the pods without TLS. */
  readonly plain?: readonly number[];
  readonly plainTemplate?: boolean;
  readonly report?: Readonly<Record<number, Partial<TlsReport> | "None">>;
  readonly record?: Partial<TlsRecord>;
  readonly facts?: Partial<TlsFacts>;
}

export const generation = 7;

export function observeTls(scenario: TlsCase): Observation & { readonly tls: TlsFacts } {
  const { mode, stage, plain = [], plainTemplate, report = {} } = scenario;
  const observed = observe({
    ...scenario,
    spec: { tls: { mode }, ...scenario.spec },
    statefulSet: { ...(!plainTemplate && { hasTls: true }), ...scenario.statefulSet },
  });
  const pods = observed.pods.map((pod) => (plain.includes(pod.ordinal) ? pod : { ...pod, hasTls: true as const }));
  const usual = { generation, expiresAt: now + 1e9, rejectsFiles: false, plainClients: [], refusals: 0 };
  const reports = pods.flatMap(({ name, ordinal, hasTls }) => {
    const given = report[ordinal];
    return hasTls && given !== "None" ? [[name, { ...usual, ...given }] as const] : [];
  });
  const record = stage && buildRecord(observed, stage, scenario.record);
  return {
    ...observed,
    pods,
    tls: { record, hasAuthority: true, reports: new Map(reports), problem: undefined, ...scenario.facts },
  };
}

/** The same for a cluster whose spec does not mention TLS. */
export function observeDefaultTls(scenario: Omit<TlsCase, "mode">): ReturnType<typeof observeTls> {
  const observed = observeTls({ ...scenario, mode: "Required", record: { isWanted: true, ...scenario.record } });
  const { tls: _, ...spec } = observed.cluster.spec;
  const traces = { ...observed, cluster: { ...observed.cluster, spec } };
  return { ...observed, cluster: withDefaultTls(traces, { record: observed.tls.record, mayIssue: true }) };
}

function buildRecord(observed: Observation, stage: TlsStage, given: Partial<TlsRecord> = {}): TlsRecord {
  const record: TlsRecord = {
    v: 2,
    firstUid: clusterUid,
    generation,
    stage,
    clients: [],
    shutsClientsOut: false,
    isPolicyEnforced: false,
    authorities: ["ca"],
    secrets: {},
    ...given,
  };
  const issued = holders(observed.cluster, record).map(({ secret }) => [secret, issuedNow(observed, record)]);
  return { ...record, secrets: given.secrets ?? Object.fromEntries(issued) };
}
