/** Tests the JetJob CRD. Creating it also proves that the estimated cost of its rules is within the limits. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { jetJobKind } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec as jetJobSpec } from "../../../src/api/jetjob/spec.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";
import type { Json } from "./jet-cluster-server.ts";
import { installJetJobCrd } from "./served.ts";

let server: TestApiServer;
beforeAll(async () => {
  server = await startTestApiServer();
  await installJetJobCrd(server.kubectl);
});
afterAll(() => server?.stop());

const jar = { image: "example.com/fraud:1", path: "/fraud.jar" };
const url = "https://example.com/fraud.jar";
const sql = { statement: "SINK INTO a SELECT * FROM b" };
const keyRef = { name: "database", key: "password" };
const inBucket = (key: string) => ({ s3: { bucket: "jars", key }, sha256: "a".repeat(64) });
const secrets = { credentialsSecretRef: { name: "login" }, authoritySecretRef: { name: "ca" } };
const fromCopy = (copy: Json) => ({ jar, startFrom: { token: "1", copy: { original: "Running", ...copy } } });
const backups = { bucket: "backups", prefix: "staging/orders" };
const withFile = (file: Json) => ({ jar, pod: { files: [file] } });
const withVariable = (variable: Json) => ({ jar, pod: { env: [{ name: "A", ...variable }] } });

const manifest = (spec: Json, name: string) =>
  JSON.stringify({ apiVersion: jetJobKind.apiVersion, kind: jetJobKind.kind, metadata: { name }, spec });
const create = (spec: Json, name: string, ...flags: string[]) =>
  server.kubectl(["create", "-o", "json", "-f", "-", ...flags], manifest({ cluster: "orders", ...spec }, name));
const dryRun = (spec: Json, name = "fraud") => create(spec, name, "--dry-run=server");

const rejected: readonly (readonly [description: string, spec: Json, message: string])[] = [
  ["no program", {}, "exactly one of jar and sql must be given"],
  ["two programs", { jar, sql }, "exactly one of jar and sql must be given"],
  ["a jar without a source", { jar: {} }, "exactly one of image, url,"],
  ["a jar with two sources", { jar: { ...jar, configMap: keyRef } }, "exactly one of image, url,"],
  ["an upload without a checksum", { jar: { upload: "app.jar" } }, "sha256 must be given with upload"],
  ["an image without a path", { jar: { image: jar.image } }, "path must be given with image, and only then"],
  ["a path that leaves its folder", { jar: { ...jar, path: "/a/../b.jar" } }, "spec.jar.path"],
  ["a URL without a checksum", { jar: { url } }, "sha256 must be given with url"],
  ["a URL with a password", { jar: { url: "https://a:b@example.com/c", sha256: "a".repeat(64) } }, "spec.jar.url"],
  ["an object without a checksum", { jar: { s3: inBucket("a.jar").s3 } }, "sha256 must be given with s3"],
  ["an object key with a leading slash", { jar: inBucket("/a.jar") }, "must be a relative path"],
  ["credentials for an image", { jar: { ...jar, ...secrets } }, "need s3 or a url"],
  [
    "credentials without TLS",
    { jar: { url: "http://example.com/a", sha256: "a".repeat(64), ...secrets } },
    "begins with https://",
  ],
  ["a short checksum", { jar: { url, sha256: "abc" } }, "spec.jar.sha256"],
  ["a class name with a slash", { jar: { ...jar, mainClass: "com/example/Fraud" } }, "spec.jar.mainClass"],
  ["startFrom without a state", { jar, startFrom: { token: "1" } }, "and empty: true must be given"],
  [
    "startFrom with two states",
    { jar, startFrom: { token: "1", snapshot: "a", empty: true } },
    "exactly one of snapshot",
  ],
  [
    "startFrom with a time and a snapshot",
    { jar, startFrom: { token: "1", snapshot: "a", time: "2026-03-01T08:00:00Z" } },
    "exactly one of snapshot",
  ],
  [
    "a start time without a zone",
    { jar, startFrom: { token: "1", time: "2026-03-01T08:00:00" } },
    "spec.startFrom.time",
  ],
  ["startFrom without a token", { jar, startFrom: { empty: true } }, "spec.startFrom.token: Required value"],
  ["a copy without a place", fromCopy({}), "exactly one of s3, azure and cluster must be given"],
  [
    "a copy in two places",
    fromCopy({ s3: backups, cluster: "a" }),
    "exactly one of s3, azure and cluster must be given",
  ],
  [
    "a copy that does not say whether its job runs",
    fromCopy({ cluster: "a", original: undefined }),
    "copy.original: Required",
  ],
  ["a copy without a prefix", fromCopy({ s3: { bucket: "backups" } }), "copy.s3.prefix: Required"],
  ["a copy outside its bucket", fromCopy({ s3: { ...backups, prefix: "a/../b" } }), "must be a relative path"],
  ["a copy with another identity", fromCopy({ s3: { ...backups, serviceAccountName: "a" } }), "unknown field"],
  ["a copy with an invalid name", fromCopy({ cluster: "a", name: "monday" }), "must be a backup number"],
  [
    "a copy of an internal map",
    fromCopy({ cluster: "a", maps: [{ name: "__jet.records" }] }),
    "must not begin with __",
  ],
  ["a variable without a value", withVariable({}), "exactly one of value and valueFrom must be given"],
  [
    "an empty valueFrom",
    withVariable({ valueFrom: {} }),
    "exactly one of secretKeyRef and configMapKeyRef must be given",
  ],
  ["a file without a source", withFile({ mountPath: "/a" }), "exactly one of configMap and secret must be given"],
  ["a relative file", withFile({ mountPath: "/a/../etc", secret: keyRef }), "spec.pod.files[0].mountPath"],
  ["a file that hides the launcher", withFile({ mountPath: "/opt/jet-operator/a", secret: keyRef }), "must not hide"],
  ["memory in GB", { jar, pod: { resources: { limits: { memory: "1GB" } } } }, "spec.pod.resources.limits"],
  ["an unknown guarantee", { jar, config: { processingGuarantee: "EXACTLY_ONCE" } }, '"ExactlyOnce", "AtLeastOnce"'],
  ["no cluster", { jar, cluster: undefined }, "spec.cluster: Required value"],
  ["a misspelled field", { jar: { ...jar, args: [] } }, 'unknown field "spec.jar.args"'],
];

describe("the API server", () => {
  test.each(rejected)("rejects %s", async (_, spec, message) => {
    await expect(dryRun(spec)).rejects.toThrow(message);
  });

  test.each(["a".repeat(41), "1st", "fraud.v2"])("rejects the name %s", async (name) => {
    await expect(dryRun({ jar }, name)).rejects.toThrow("metadata.name must have at most 40 characters");
  });

  test.each<Json>([
    { jar },
    { jar: { url, sha256: "aB".repeat(32) } },
    { jar: { configMap: keyRef } },
    { jar: { ...inBucket("jobs/a 1.jar"), ...secrets } },
    { sql },
    fromCopy({ s3: backups, name: "backup-7", maps: [{ name: "totals" }] }),
    fromCopy({ azure: { account: "shop", container: "backups", prefix: "a" } }),
  ])("accepts %j and applies the defaults of the operator's schema", async (spec) => {
    const stored = JSON.parse(await dryRun(spec, "a".repeat(40)));
    expect(stored.spec).toEqual(jetJobSpec.parse({ cluster: "orders", ...spec }));
  });

  test("evaluates the rules of the largest spec within the cost limit", async () => {
    const many = <T>(length: number, item: (index: number) => T) => Array.from({ length }, (_, index) => item(index));
    const amounts = Object.fromEntries(many(16, (index) => [`${"a".repeat(250)}.io/${"b".repeat(60)}${index}`, "1Gi"]));
    const env = many(64, (index) => ({ name: `${"A".repeat(250)}${index}`, valueFrom: { secretKeyRef: keyRef } }));
    const files = many(16, (index) => ({ mountPath: `/${"a".repeat(250)}${index}`, secret: keyRef }));
    const spec = {
      sql: { statement: "a".repeat(16_384), mappings: many(32, () => "a".repeat(4_096)) },
      pod: { env, files, resources: { requests: amounts, limits: amounts } },
      upgrade: { dropStateOf: many(64, (index) => `${"a".repeat(510)}${index}`) },
    };
    expect(JSON.parse(await dryRun(spec)).spec).toMatchObject(spec);
  });
});

describe("a stored JetJob", () => {
  beforeAll(() => create({ jar }, "stored"));
  const patch = (body: Json, ...flags: string[]) =>
    server.kubectl(["patch", "jj", "stored", "--type=merge", "-p", JSON.stringify(body), ...flags]);

  test("is not current for kstatus before the operator has seen it", async () => {
    expect(await server.kubectl(["get", "jj", "stored", "-o=jsonpath={.status.observedGeneration}"])).toBe("-1");
  });

  test("can change its program, but not its cluster", async () => {
    expect(await patch({ spec: { jar: null, sql } })).toContain("patched");
    await expect(patch({ spec: { cluster: "other" } })).rejects.toThrow("cluster cannot be changed");
  });

  test("shows its status in the columns of kubectl get", async () => {
    const ready = { type: "Ready", status: "True", reason: "Running", message: "" };
    const conditions = [{ ...ready, lastTransitionTime: "2026-01-01T00:00:00Z" }];
    const status = {
      phase: "Stable",
      jobStatus: "RUNNING",
      revision: 3,
      restarts: 1,
      flow: { state: "Idle" },
      conditions,
    };
    await patch({ status }, "--subresource=status");
    const [header, row] = (await server.kubectl(["get", "jj"])).split("\n").map((line) => line.split(/\s+/));
    expect(header).toEqual(["NAME", "CLUSTER", "PHASE", "STATUS", "REVISION", "RESTARTS", "REASON", "DATA", "AGE"]);
    expect(row?.slice(0, -1)).toEqual(["stored", "orders", "Stable", "RUNNING", "3", "1", "Running", "Idle"]);
  });
});
