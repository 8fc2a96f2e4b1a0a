import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { type SingleMember, startSingleMember } from "../support/members/single-member.ts";

const engines = [
  { version: "5.7.0", banner: "Hazelcast Platform 5.7.0", clusterVersion: "5.7" },
  { version: "5.5.0", banner: "Hazelcast Platform 5.5.0", clusterVersion: "5.5" },
  { version: "4.5.4", banner: "Hazelcast Jet 4.5.4", clusterVersion: "4.2" },
] as const;

const waitOptions = { timeoutMillis: 240_000, everyMillis: 500 };

async function fetchText(url: string): Promise<string> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(20_000) });
  if (!answer.ok) throw new Error(`${url}: ${answer.status}`);
  return answer.text();
}

describe.each(engines)(
  "the image of engine $version in a restricted pod, as UID 1000, with a read-only root file system",
  (engine) => {
    let member: SingleMember;
    let client: EngineClient | undefined;

    beforeAll(async () => {
      await up({}, console.log);
      member = await startSingleMember(clusterHost, engine.version);
    });
    afterAll(async () => {
      await client?.stop();
      await member?.stop();
    });

    test("serves the health endpoint and reports the version in its name", async () => {
      const rest = `http://${member.address}:5701/hazelcast`;
      const health = await until("health", () => fetchText(`${rest}/health`), waitOptions);
      expect(JSON.parse(health)).toMatchObject({ nodeState: "ACTIVE", clusterState: "ACTIVE", clusterSize: 1 });
      const joinedVersion = async () => {
        const text = await fetchText(`${rest}/rest/management/cluster/version`);
        const { version } = JSON.parse(text) as { version: string };
        // A member reports version 0.0 until it has joined.
        return version === "0.0" ? undefined : version;
      };
      expect(await until("the cluster's version", joinedVersion, waitOptions)).toBe(engine.clusterVersion);
      const log = await member.api.request("GET", `/api/v1/namespaces/${member.namespace}/pods/engine/log`);
      expect(log).toContain(engine.banner);
    });

    test("serves engine metrics on the port in PROMETHEUS_PORT", async () => {
      const metrics = async () => {
        const text = await fetchText(`http://${member.address}:8080/metrics`);
        return text.includes("com_hazelcast_jet_Metrics_jobs_submitted{") ? text : undefined;
      };
      const text = await until("metrics", metrics, waitOptions);
      expect(text).toMatch(/^com_hazelcast_Metrics_\w+\{/m);
    });

    test("runs the sample job, submitted with the engine's CLI and read by the official Node client", async () => {
      const job = { name: "count", rate: 200, keys: 8, snapshotMillis: 500 };
      await submitSampleJob(clusterHost, member.target, job, console.log);
      const { namespace, target } = member;
      client = await startClient(clusterHost, { namespace, name: "client", engine: target });
      const first = await waitForCount(client, { count: 200, keys: job.keys, ...waitOptions });
      const later = await waitForCount(client, { count: first.count + 100, keys: job.keys, ...waitOptions });
      expect(later).toMatchObject({ bad: 0, keys: 8, origin: first.origin });
    });
  },
);
