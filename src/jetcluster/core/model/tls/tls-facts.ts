import type { TlsReport } from "../../../../hazelcast/agent/tls-report.ts";
import type { NetworkVerdict } from "../network/policy-evidence.ts";
import type { TlsRecord } from "./tls-record.ts";

export interface TlsFacts {
  /** Undefined until it has been written. */
  readonly record: TlsRecord | undefined;
  /** Without the key of the cluster's CA, the operator can neither issue certificates nor connect to the members. */
  readonly hasAuthority: boolean;
  /** By pod name. A report is from the process that runs in the pod now. */
  readonly reports: ReadonlyMap<string, TlsReport>;
  /** The verdict of the current network test. Undefined while no member can be tested. */
  readonly network?: NetworkVerdict | undefined;
  /** Why the root key could not be read, or the record or a Secret could not be written. */
  readonly problem: string | undefined;
}
