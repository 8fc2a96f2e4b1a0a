/** Why a member cannot use the Secret of `spec.tls.secretName`. The metric counts these from 1. */
export const secretProblems = ["Missing", "Unreadable", "Untrusted", "Expired", "WrongNames"] as const;
export type SecretProblem = (typeof secretProblems)[number];

/** Who gets in without TLS from and to 127.0.0.1. `Everyone`: a proxy forwards the pod's traffic there. The metric counts from 0. */
export const loopbackCallers = ["None", "Local", "Everyone"] as const;

/** What a member with TLS reports in its metrics (src/tls/jettls/member/TlsMetrics.java). */
export interface TlsReport {
  /** The generation of the settings that the member has applied to all its connections. */
  readonly generation: number;
  /** When the certificate from the operator expires, in milliseconds since the epoch. */
  readonly expiresAt: number;
  readonly rejectsFiles: boolean;
  /** Set while the member presents a certificate from the user's Secret. */
  readonly secretExpiresAt?: number | undefined;
  readonly secretProblem?: SecretProblem | undefined;
  /** The IP addresses of clients without TLS. A member lists only the first twenty. */
  readonly plainClients: readonly string[];
  /** The number of connections that the member has refused since its start, without the planned refusals of a stop or a restore. */
  readonly refusals: number;
  /** Whether one of those refusals was for plain text. */
  readonly hasRefusedPlainText?: boolean;
  /** Older agents do not report it. */
  readonly loopback?: (typeof loopbackCallers)[number] | undefined;
}
