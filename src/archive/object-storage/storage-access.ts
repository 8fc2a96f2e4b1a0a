import { readFile } from "node:fs/promises";
import { Agent as HttpAgent } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import { ioError } from "../format/errors.ts";
import { proxyVariables } from "./read-proxy-variables.ts";
import type { RetryPolicy } from "./retry-policy.ts";

export interface StorageAccess {
  /** Defaults to the endpoint of the Amazon S3 region or the Azure account. */
  readonly endpoint?: string;
  /** Defaults to the region that the store reports. */
  readonly region?: string;
  /** Whether the bucket name is the first path segment instead of part of the host name. */
  readonly pathStyle?: boolean;
  /** A PEM file with the CA certificates for the store. Defaults to Node's built-in CAs. */
  readonly caFile?: string;
  /**
   * A directory, such as a mounted Secret, with the files `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and optionally
   * `AWS_SESSION_TOKEN`. By default, the SDK finds credentials in environment variables or through the pod's identity.
   * For Azure, it has the file `AZURE_STORAGE_KEY` or `AZURE_STORAGE_SAS_TOKEN`.
   */
  readonly credentials?: string;
  /**
   * Connects through the proxy in `HTTPS_PROXY` or `HTTP_PROXY`. This is opt-in, because some platforms inject those
   * variables into every pod.
   */
  readonly envProxy?: boolean;
  readonly retryPolicy?: RetryPolicy;
}

/**
 * Creates the HTTP agents. The S3 SDK must be given agent instances: given plain options, it sends some requests on a new
 * agent without our CA and proxy.
 */
export async function createAgents({ caFile, envProxy }: StorageAccess) {
  const options = { keepAlive: true, ...(envProxy && { proxyEnv: proxyVariables(process.env) }) };
  const ca = caFile === undefined ? undefined : await readTrimmedFile(caFile);
  return {
    httpAgent: new HttpAgent(options),
    httpsAgent: new HttpsAgent({ ...options, ...(ca !== undefined && { ca }) }),
  };
}

export async function readTrimmedFile(file: string): Promise<string> {
  try {
    return (await readFile(file, "utf8")).trim();
  } catch (error) {
    throw ioError(file, "cannot be read", error);
  }
}
