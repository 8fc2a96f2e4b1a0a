import { request } from "node:http";
import { podOrLoopbackAddresses } from "../../src/engine/allowed-address-policy.ts";
import { createEngineJobs, type JobStatus } from "../../src/engine/jobs/client.ts";
import type { Answer } from "../../src/engine/known-or-unknown.ts";
import { createEngineRest, type MemberAddress, type MemberView } from "../../src/engine/rest/client.ts";

/** The running cluster under test. It must be ACTIVE and safe, and all its members must be listed. */
export interface Target {
  readonly clusterName: string;
  readonly members: readonly MemberAddress[];
  /** The name of a running EXACTLY_ONCE job that the test may suspend. */
  readonly jobName: string;
  /**
   * Stops all members, which are PASSIVE at that point, and starts them again. Resolves once they have been started.
   */
  readonly restart?: (() => Promise<void>) | undefined;
}

/** Responses by query, masked so that two clusters can be compared. */
export type Behavior = Readonly<Record<string, string>>;

const addresses = podOrLoopbackAddresses();
const { signal } = new AbortController();
/** A real engine changes its state or suspends a job within seconds, but can take longer on a busy machine. */
const effectTimeoutMillis = 120_000;
const responseTimeoutMillis = 60_000;

export const jobs = createEngineJobs({ addresses });
export const rest = createEngineRest({ addresses });
export { signal };

export function memberTarget({ members, clusterName }: Target, index = 0) {
  return { address: memberAt(members, index), clusterName };
}

export function memberAt(members: readonly MemberAddress[], index: number): MemberAddress {
  const member = members.at(index);
  if (!member) throw new RangeError(`no member ${index} of ${members.length}`);
  return member;
}

/**
 * Returns the value of a successful response.
 * @throws Error with the reason if the request failed
 */
export function unwrap<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}

export async function findJob(target: Target, index = 0) {
  const list = unwrap(await jobs.list(memberTarget(target, index), signal));
  const job = list.jobs.find(({ name, status }) => name === target.jobName && status !== "COMPLETED");
  if (!job) throw new Error(`no job "${target.jobName}" in the cluster`);
  return job;
}

/**
 * Waits for the job to reach a status.
 * @returns the last observed status
 */
export async function waitForJobStatus(target: Target, wanted: JobStatus): Promise<string> {
  return eventually(
    async () => (await findJob(target)).status,
    (status) => status === wanted,
  );
}

/**
 * Repeats a query, also after errors, until its response is accepted or the time is up.
 * @returns the last response or error text
 */
export async function eventually(
  query: () => Promise<string>,
  accept: (answer: string) => boolean,
  millis = effectTimeoutMillis,
): Promise<string> {
  const until = Date.now() + millis;
  for (;;) {
    const answer = await query().catch(String);
    if (accept(answer) || Date.now() > until) return answer;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

export function view(target: Target, index = 0): Promise<Answer<MemberView>> {
  return rest.view(memberAt(target.members, index), signal);
}

interface HttpCall {
  readonly method: string;
  readonly path: string;
  readonly body?: string;
}

/**
 * Sends an HTTP request. Returns the status, content type and body as one string, or the reason why there was no
 * response.
 */
export function httpCall({ host, port }: MemberAddress, { method, path, body }: HttpCall): Promise<string> {
  return new Promise((resolve) => {
    const sent = request(
      { host, port, method, path, agent: false, timeout: responseTimeoutMillis },
      async (response) => {
        let text = "";
        for await (const chunk of response.setEncoding("utf8")) text += String(chunk);
        const own = Object.entries(response.headers).filter(([name]) => name.startsWith("hazelcast-"));
        const headers = own.map(([name, value]) => ` ${name}=${value}`).join("");
        resolve(`${response.statusCode} ${response.headers["content-type"] ?? "-"}${headers} ${text}`.trimEnd());
      },
    );
    sent.on("timeout", () => sent.destroy(new Error("no answer in time")));
    sent.on("error", (error: NodeJS.ErrnoException) =>
      resolve(error.code === "ECONNRESET" ? "closed without an answer" : (error.code ?? error.message)),
    );
    sent.end(body);
  });
}

/** Replaces the values that differ between any two clusters: UUIDs, addresses, connection counts and job IDs. */
export function masked(text: string, { members, clusterName, jobName }: Target): string {
  const hosts = members.map(({ host }) => host);
  return text
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID")
    .replace(/\b[0-9a-f]{4}(-[0-9a-f]{4}){3}\b/g, "JOB")
    .replace(/(onnectionCount":|snapshotIntervalMillis":)\d+/g, "$1N")
    .replace(/("name":)"[^"]*"/g, '$1"NAME"')
    .replace(/\b\d+(\.\d+){3}\b/g, (found) => (hosts.includes(found) ? "HOST" : found))
    .replaceAll(clusterName, "CLUSTER")
    .replaceAll(jobName, "NAMED")
    .replace(/\\n[\d.]+\\n[\d.]+/g, "\\nVERSION\\nJAVA");
}
