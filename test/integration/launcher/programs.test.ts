import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import { pipeline } from "node:stream";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stagingMap } from "../../../src/engine/deploy/staging-reports.ts";
import { launcherExitCode } from "../../../src/jetjob/core/model/launcher-result.ts";
import { shopJar } from "../archive/shop-classes.ts";
import { eventually } from "../engine/eventually.ts";
import { enginesToTest } from "../engine/members.ts";
import { Deployments, deployer, jar, knownValue, signal } from "./deployments.ts";
import { programJar } from "./program-jar.ts";

const serialization = { "enable-compression": true };
const cluster = { config: { hazelcast: { serialization } } };
const wrongSum = "ab".repeat(32);

describe.each(enginesToTest())("on two members of %s that compress objects and expire maps by default", (version) => {
  const isPlatform = !version.startsWith("4.");
  let rig: Deployments;

  beforeAll(async () => {
    const maps = { default: { "backup-count": 0, "max-idle-seconds": 1 }, arguments: {}, counts: {} };
    rig = await Deployments.start({ version, size: 2, maps, sections: { serialization } });
  });
  afterAll(() => rig?.[Symbol.asyncDispose]());

  const running = (...args: string[]) => ({ cluster, spec: { jar: { ...jar, arguments: args } } });

  test("staged entries have a backup and expire after an hour, whatever the default for maps is", async () => {
    const { key } = await rig.prepare(running("join"));
    await new Promise((resolve) => setTimeout(resolve, 2_500));
    expect(knownValue(await deployer.preparation(rig.target, key, signal))).toBeDefined();
    const backups = await Promise.all(rig.cluster.members.map((member) => member.command(`backups ${stagingMap}`)));
    // These are the upload's job ID, three parts and the report.
    expect(Number(backups[0]) + Number(backups[1])).toBe(5);
    expect(await rig.command(`view ${stagingMap} ${key}`)).toMatch(/^3600 0 /);
  });

  const styles = ["dag", "own-jar", ...(/^5\.[5-9]/.test(version) ? ["builder"] : [])];
  test.each(styles)("a program in the style %s yields a job that runs with its jar", async (style) => {
    await rig.command("clear counts");
    const id = await rig.submit(await rig.prepare(running(style)));
    await eventually(
      () => rig.command("size counts"),
      (size) => size === "1",
    );
    expect((await rig.details(id)).config).toMatchObject({ name: "fraud", guarantee: "AT_LEAST_ONCE" });
    expect(knownValue(await deployer.statefulVertices(rig.target, await rig.lastSnapshot(id), signal))).toContain(
      "numbers",
    );
    await rig.cancel(id);
  });

  test("an exactly-once JDBC sink is recognized although the pipeline is compressed", async () => {
    const risks = [{ stage: "jdbcSink", kind: "JdbcWithoutXa" }];
    expect((await rig.prepare(running("jdbc"))).report).toMatchObject({ xaSink: true, risks });
  });

  test.each([
    ["plain-batch", {}, undefined],
    ["plain", { processingGuarantee: "None" }, undefined],
    ["plain-dag", {}, [{ stage: "numbers", kind: "UndecidedGuarantee" }]],
  ] as const)("the %s program with the config %j gets no guarantee", async (program, config, risks) => {
    const attempt = running(program);
    const { report } = await rig.prepare({ ...attempt, spec: { ...attempt.spec, config } });
    expect([report.guarantee, report.risks]).toEqual(["NONE", risks]);
  });

  test("the engine's rejection of a submission is reported", async () => {
    const first = await rig.prepare(running("join"));
    const second = await rig.prepare(running("join"));
    const id = await rig.submit(first);
    const submission = { key: second.key, jobId: second.report.jobId!, snapshot: undefined };
    expect(await deployer.submitJar(rig.target, { ...submission, jobId: id }, signal)).toMatchObject({
      exception: "NotPrepared",
    });
    expect(await deployer.submitJar(rig.target, submission, signal)).toMatchObject({
      why: "Refused",
      reason: expect.stringContaining("equal name (fraud)"),
    });
    expect(await rig.find(id)).toMatchObject({ status: "RUNNING" });
    await rig.cancel(id);
  });

  test("a jar from a ConfigMap sees the cluster's class path", async () => {
    const spec = { jar: { configMap: { name: "jars", key: "fraud.jar" }, arguments: ["class-path", "shop.Order"] } };
    const configMaps = {
      jars: { "fraud.jar": readFileSync(await programJar(), "base64") },
      shop: { "shop.jar": readFileSync(await shopJar(), "base64") },
    };
    const classPath = [{ name: "shop", configMap: { name: "shop" } }];
    await rig.prepare({ spec, configMaps, cluster: { ...cluster, classPath } });
    expect(await rig.command("show arguments")).toBe("[given=shop.Order]");
    expect((await rig.reject({ spec })).message).toContain("key fraud.jar of ConfigMap jars does not exist");
  });

  test("a jar is downloaded and its checksum is verified", async () => {
    const content = readFileSync(await programJar());
    await using server = createServer((_, response) => response.end(content)).listen(0, "127.0.0.1");
    await once(server, "listening");
    const source = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/fraud.jar`, arguments: ["join"] };
    const sha256 = createHash("sha256").update(content).digest("hex");
    expect((await rig.prepare({ cluster, spec: { jar: { ...source, sha256 } } })).report.jarSha256).toBe(sha256);
    expect(await rig.reject({ spec: { jar: { ...source, sha256: wrongSum } } })).toMatchObject({
      container: "jar",
      message: expect.stringContaining(sha256.slice(0, 16)),
    });
  });

  test.each([
    ["a wrong path", { path: "/jobs/absent.jar" }, /\/jobs\/absent.jar.*No such file/],
    ["a wrong checksum", { sha256: wrongSum }, /checksum .* expected one begins with abababababababab\.$/],
    ["a wrong class", { mainClass: "programs.Absent" }, /no class programs.Absent, which spec.jar.mainClass/],
    ["a class without main", { mainClass: "programs.Program$Library" }, /Program\$Library has no method/],
    ["System.exit without a job", { arguments: ["exit"] }, /defined no job/],
    ["Runtime.exit", { arguments: ["runtime-exit"] }, /Runtime.exit.*System.exit\(0\)/],
    ["no job", { arguments: ["none"] }, /defined no job.*bootstrappedInstance.*main must wait/],
    ["a member of its own", { arguments: ["own-member"] }, /started its own Hazelcast member.*Spring Boot/],
    ["two jobs", { arguments: ["two"] }, /more than one job/],
    ["a call that controls the job", { arguments: ["cancel"] }, /called Job.cancel/],
    ["a large pipeline", { arguments: ["large"] }, /limit is 4 MiB/],
    ["an unserializable pipeline", { arguments: ["unserializable"] }, /not serializable.*java.lang.Object/],
    ["a pipeline without a sink", { arguments: ["no-sink"] }, /pipeline is invalid.*mapSource/],
    ...(isPlatform ? [["a light job", { arguments: ["light"] }, /light job/] as const] : []),
  ] as const)("%s is reported and starts no job", async (_, change, expected) => {
    const { arguments: args = [], ...source } = { arguments: undefined, ...change };
    const before = await rig.list();
    const { message, exitCode } = await rig.reject({
      cluster,
      spec: { jar: { ...jar, ...source, arguments: [...args] } },
    });
    expect(message).toMatch(expected);
    expect(exitCode).toBe(launcherExitCode.invalidProgram);
    expect(await rig.list()).toEqual(before);
  });

  test("a jar without a Main-Class needs spec.jar.mainClass", async () => {
    const { message } = await rig.reject({ spec: { jar }, imageFiles: { [jar.path]: await shopJar() } });
    expect(message).toMatch(/no Main-Class.*spec.jar.mainClass/);
  });

  test("a file that is not a jar is reported", async () => {
    const { message } = await rig.reject({ spec: { jar }, imageFiles: { [jar.path]: import.meta.filename } });
    expect(message).toContain("/jobs/fraud.jar is not a jar");
  });

  test("a main method that hangs is ended at the progress deadline, and the log shows where it was", async () => {
    const { spec } = running("hang");
    const { message, log } = await rig.reject({ cluster, spec: { ...spec, upgrade: { progressDeadlineSeconds: 10 } } });
    expect(message).toContain("did not finish within 10 s");
    expect(log).toContain("Program.misbehave");
  });

  test("the output of a program that halts the JVM does not become the message", async () => {
    const env = [{ name: "LOGIN", valueFrom: { secretKeyRef: { name: "database", key: "login" } } }];
    const attempt = { cluster, spec: { ...running("halt").spec, pod: { env } }, secrets: { login: "sesame" } };
    const { message, log } = await rig.reject(attempt);
    expect(log).toContain("sesame");
    expect(message).toMatch(/^The launcher was ended before it finished/);
  });

  test("spec.resourceUpload: false is reported where the engine enforces it", async () => {
    const { message } = await rig.runPod({ ...running("join"), cluster: { ...cluster, resourceUpload: false } });
    expect(message).toMatch(isPlatform ? /spec.resourceUpload/ : /^$/);
  });

  test("the launcher reaches a member at an IPv6 address that the member does not advertise", async () => {
    await using proxy = createTcpServer((client) => {
      const member = connect(rig.target.address);
      pipeline(client, member, client, () => member.destroy());
    }).listen(rig.target.address.port, "::1");
    await once(proxy, "listening");
    const attempt = { ...running("join"), cluster: { ...cluster, network: { ipFamily: "IPv6" as const } } };
    expect((await rig.prepare({ ...attempt, members: ["::1"] })).report.vertices).toContain("numbers");
  });

  test.each([
    ["no address", []],
    ["no member at its address", ["127.0.1.9"]],
  ])("a cluster with %s is reported as unavailable", async (_, members) => {
    const result = await rig.reject({ ...running("join"), members, javaOptions: "-Dlauncher.connectSeconds=1" });
    expect(result.message).toMatch(/^Cannot connect to the members of orders/);
    expect(result.exitCode).toBe(launcherExitCode.clusterUnavailable);
  });
});
