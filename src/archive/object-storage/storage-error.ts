import { ArchiveError } from "../errors.ts";

/** The store rejected a request, was unreachable, or kept failing after retries. */
export class StorageError extends ArchiveError {
  /** The S3 error code, such as `NoSuchKey`, or the operating system's code if there was no response. */
  readonly code: string;
  /** The HTTP status, if the store responded. */
  readonly status: number | undefined;

  constructor(
    place: string,
    code: string,
    problem: string,
    options: { cause?: unknown; status?: number | undefined } = {},
  ) {
    super(place, problem, options);
    this.code = code;
    this.status = options.status;
  }
}

const rights =
  "the credentials need s3:ListBucket and s3:ListBucketMultipartUploads for the bucket, and s3:GetObject, s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload for what is below the prefix";
const renew = "the credentials are not valid any more: renew them";
const correct = "correct the credentials (--credentials)";
const region = "set --region to the bucket's region";
const later = "the store went on refusing when it was asked again: try later, or with fewer uploads at once";
const reach =
  "check --endpoint, and whether a NetworkPolicy or firewall blocks this pod or a proxy is required (--env-proxy)";
const full = "the store is full: give it room, or remove backups that are not needed and keep fewer";
const trust = "set --ca to the CA that signed the store's certificate";
const bucketInHost = "check --endpoint, and set --path-style if the store does not have a host name for each bucket";

/** Remedies by S3 or operating system error code. */
const remedies: Readonly<Record<string, string>> = {
  AccessDenied: rights,
  Forbidden: rights,
  ExpiredToken: renew,
  ExpiredTokenException: renew,
  TokenRefreshRequired: renew,
  InvalidToken: renew,
  InvalidAccessKeyId: correct,
  SignatureDoesNotMatch: correct,
  CredentialsProviderError:
    "no credentials were found: provide AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY with --credentials, or give the pod's ServiceAccount a cloud identity",
  // The only files that a request reads are the credentials.
  ENOENT: "--credentials must provide the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
  InvalidObjectState:
    "a lifecycle rule of the bucket has put the object away: restore it there, and let the rule spare what is below the prefix",
  NoSuchBucket: "create the bucket, or correct its name",
  PermanentRedirect: region,
  AuthorizationHeaderMalformed: region,
  IllegalLocationConstraintException: region,
  RequestTimeTooSkewed: "the clock of this node is wrong: correct it",
  QuotaExceeded: full,
  InsufficientStorage: full,
  XMinioStorageFull: full,
  XMinioAdminBucketQuotaExceeded: full,
  SlowDown: later,
  ServiceUnavailable: later,
  InternalError: later,
  RequestTimeout: later,
  TimeoutError: reach,
  ECONNREFUSED: reach,
  ECONNRESET: reach,
  ENOTFOUND: bucketInHost,
  ERR_TLS_CERT_ALTNAME_INVALID: bucketInHost,
  ERR_PROXY_TUNNEL: "check the proxy's URL, credentials and access rules (--env-proxy)",
  EAI_AGAIN: reach,
  EHOSTUNREACH: reach,
  ENETUNREACH: reach,
  DEPTH_ZERO_SELF_SIGNED_CERT: trust,
  SELF_SIGNED_CERT_IN_CHAIN: trust,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: trust,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: trust,
};

interface Failure {
  readonly name?: string;
  readonly code?: unknown;
  readonly message?: string;
  readonly $metadata?: { readonly httpStatusCode?: number; readonly attempts?: number };
}

/**
 * @param place `s3://bucket/key`
 * @param secrets values to redact from the message, because some servers echo the request
 */
export function storageError(place: string, error: unknown, secrets: readonly string[]): StorageError {
  const {
    name = "",
    code: given,
    message = "",
    $metadata: { httpStatusCode: status, attempts = 1 } = {},
  } = error as Failure;
  const code = typeof given === "string" && status === undefined ? given : name;
  const says = secrets.reduce((text, secret) => text.replaceAll(secret, "…"), message).slice(0, 300);
  const answer = status === undefined ? code : `${code}, HTTP ${status}`;
  const asked = attempts > 1 ? `, asked ${attempts} times` : "";
  const remedy = remedies[code];
  const problem = `${says === "" ? "no reason given" : says} (${answer}${asked})${remedy === undefined ? "" : `; ${remedy}`}`;
  return new StorageError(place, code, problem, { status });
}
