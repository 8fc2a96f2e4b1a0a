/** Real members that require TLS. tls-changes.test.ts has the slow cases, and test/java/jettls the byte stream. */

import { randomUUID, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import nodeTls, { type ConnectionOptions, type TLSSocket } from "node:tls";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { chooseTlsWith, openConnection } from "../../../src/engine/open-connection.ts";
import { run } from "../../cluster/run.ts";
import {
  agentOption,
  engineClassPath,
  enginesToTest,
  fastStartOptions,
  startCluster,
  type TestMember,
} from "./members.ts";
import {
  clientUri,
  createAuthority,
  createCompanyIssuer,
  issue,
  memberUri,
  TlsDirectory,
  tlsJarPath,
} from "./tls-files.ts";
import { ask, auditLines, dial, exchange, get, readClusterId, readTlsMetrics, startTlsClient } from "./tls-probes.ts";

const soon = <T>(probe: () => Promise<T> | T) => expect.poll(probe, { timeout: 30_000, interval: 250 });
const ok = "HTTP/1.1 200";

const authority = await createAuthority();
const memberPair = await issue(authority, memberUri);
const identify = async (uri: string, issuer = authority) => ({ ca: authority.cert, ...(await issue(issuer, uri)) });
const operator = await identify(clientUri("operator"));
const clients = ["operator", "web", "launcher"];
const settings = { authorities: [authority], mode: "Require", plainClients: false, clients } as const;

describe.each(enginesToTest())("on %s", (version) => {
  const resources = new AsyncDisposableStack();
  const files = resources.use(new TlsDirectory()).writePair(memberPair);
  let member: TestMember;
  let other: TestMember;

  beforeAll(async () => {
    files.writeSettings(settings);
    const javaOptions = [
      ...(await fastStartOptions(version)),
      files.agentOption,
      "-Dhazelcast.wait.seconds.before.join=1",
      // With this timeout, only the agent can remove a member within the test.
      "-Dhazelcast.max.no.heartbeat.seconds=3600",
    ];
    const cluster = resources.use(await startCluster({ version, size: 2, partitions: 7, javaOptions }));
    [member, other] = cluster.members as [TestMember, TestMember];
  });
  afterAll(() => resources.disposeAsync());

  const clientFiles = async (name: string) =>
    resources
      .use(new TlsDirectory())
      .writePair(await issue(authority, clientUri(name)))
      .writeAuthorities([authority]);

  test("the members join, and the official clients write and read values of many records", async () => {
    expect(await member.command("memberCount")).toBe("2");
    const web = await clientFiles("web");
    using java = await startTlsClient("Java", [member], web);
    using node = await startTlsClient("Node", [member], web);
    const value = "0123456789".repeat(30_000);
    await Promise.all(["a", "b", "c", "d"].map((key) => java.call("set", "large", key, value)));
    await node.call("set", "large", "e", value);
    for (const client of [java, node]) {
      expect((await client.call("entries", "large")).map((entry) => entry.slice(2) === value)).toEqual(
        Array(5).fill(true),
      );
    }
    expect(auditLines(member)).toContain(
      `event=admitted role=client identity="${clientUri("web")}" direction=in address=127.0.0.1 transport=TLSv1.3`,
    );
  });

  test("a job connects to its own cluster with the member's files", async () => {
    expect(await member.command(`ownClusterClient ${member.address.host} ${files.path} ${memberUri}`)).toBe("3");
  });

  test("the launcher connects with its certificate", async () => {
    const { path } = await clientFiles("launcher");
    const classPath = [await engineClassPath(version), tlsJarPath, join(tlsJarPath, "../launcher.jar")].join(":");
    const options = {
      ...{ "members-of": member.address.host, port: 5701, "cluster-name": "orders", "termination-log": `${path}/end` },
      ...{ "tls-directory": path, "tls-member": memberUri, upload: "job.jar", "upload-of": "job", sha256: "0" },
      jar: `${path}/job.jar`,
    };
    const argv = Object.entries(options).map((option) => `--${option.join("=")}`);
    const java = ["java", ...(await fastStartOptions(version)), "-cp", classPath];
    // Only the cluster can tell the launcher that it has no such JAR.
    await expect(run([...java, "jetlauncher.Launcher", ...argv])).rejects.toThrow(/66/);
  });

  test("the operator's second connection resumes the session of its first", async () => {
    const tls = { ...operator, ca: [authority.cert], servername: "orders.shop.svc" };
    chooseTlsWith(() => tls);
    onTestFinished(() => chooseTlsWith(() => undefined));
    for (const isResumed of [false, true]) {
      const socket = openConnection(member.address) as TLSSocket;
      expect([await exchange(socket, get("rest/cluster")), socket.isSessionReused()]).toEqual([ok, isResumed]);
      socket.destroy();
    }
  });

  test("only the health paths answer in plain text, and only once for each connection", async () => {
    for (const path of ["node-state", "cluster-state"]) expect(await ask(member, get(`health/${path}`))).toBe(ok);
    for (const request of [get("health"), get("rest/cluster"), get("health/ready/../../rest/cluster"), "HZC", "CP2"]) {
      expect(await ask(member, request), request).toBe("closed");
    }
    const socket = dial(member);
    expect(await exchange(socket, get("health/node-state"))).toBe(ok);
    expect(await exchange(socket, get("rest/cluster"))).toBe("closed");
  });

  test("a certificate opens only what its identity allows, and each refusal is logged and counted", async () => {
    const cluster = get("rest/cluster");
    for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const) {
      const answer = (request: string, tls: ConnectionOptions) => ask(member, request, { ...tls, maxVersion });
      expect(await answer(cluster, operator)).toBe(ok);
      expect(await answer("HZC", { ca: authority.cert, ...memberPair })).toBe("HZC");
      expect(await answer("HZC", operator)).toBe("closed");
      expect(await answer(cluster, { ca: authority.cert })).toBe("closed");
      expect(await answer("HZC", await identify(memberUri, await createAuthority()))).toBe("closed");
      expect(await answer("HZC", await identify("jet://shop/billing/member"))).toBe("closed");
      expect(await answer(cluster, await identify(clientUri("unlisted")))).toBe("closed");
    }
    await soon(() => readTlsMetrics(member, operator)).toMatchObject({
      tlsMode: 3,
      tlsLoopback: 1,
      tlsPlainMembers: 0,
      tlsPlainClients: 0,
      "tlsRefusals MemberProtocol": 2,
      "tlsRefusals Handshake": 2,
      "tlsRefusals Untrusted": 2,
      "tlsRefusals UnknownIdentity": 4,
    });
    expect(auditLines(member)).toContainEqual(
      expect.stringContaining('event=refused reason=UnknownIdentity identity="jet://shop/billing/member" direction=in'),
    );
  });

  test("a gate admits its callers only to the cluster that it names", async () => {
    const web = await identify(clientUri("web"));
    const setGate = async (gate: string) => {
      files.writeSettings({ ...settings, gate, gated: clientUri("web") });
      await soon(() => member.log().join("\n")).toContain(`the gate is ${gate}`);
    };
    const open = dial(member, web);
    expect(await exchange(open, get("rest/cluster"))).toBe(ok);
    await setGate(randomUUID());
    await soon(() => open.closed).toBe(true);
    expect(await ask(member, get("rest/cluster"), web)).toBe("closed");
    await setGate(await readClusterId(member, operator));
    expect(await ask(member, get("rest/cluster"), web)).toBe(ok);
    expect(auditLines(member)).toContainEqual(expect.stringContaining("event=refused reason=Closed"));
  });

  test("a renewal closes nothing, and a removed client loses its connection and its session", async () => {
    const web = await identify(clientUri("web"));
    const [removed, kept] = [dial(member, web), dial(member, operator)];
    const [[session]] = await Promise.all([once(removed, "session"), exchange(removed, get("rest/cluster"))]);
    const renewed = await issue(authority, memberUri, 5);
    const tlsCertificateExpiry = new X509Certificate(renewed.cert).validToDate.getTime();
    files.writePair(renewed);
    await soon(() => readTlsMetrics(member, operator)).toMatchObject({ tlsCertificateExpiry });
    expect(removed.closed).toBe(false);

    files.write({ "tls.key": "" });
    const tlsGeneration = files.writeSettings({ ...settings, clients: ["operator"] });
    await soon(() => readTlsMetrics(member, operator)).toMatchObject({ tlsGeneration, tlsFilesRejected: 1 });
    await soon(() => removed.closed).toBe(true);
    expect(await ask(member, get("rest/cluster"), { ...web, session })).toBe("closed");
    expect(await exchange(kept, get("rest/cluster"))).toBe(ok);
    kept.destroy();
    expect(
      auditLines(member).filter((line) => line.startsWith("event=ended") && !line.includes("reason=Closed")),
    ).toEqual([expect.stringContaining(`reason=UnknownIdentity identity="${clientUri("web")}"`)]);
  });

  test("the user's certificate serves everyone but the operator, and the user's CA admits only listed names", async () => {
    const company = await createCompanyIssuer();
    const { cert, key } = await company.issue(memberUri);
    files.writePair(memberPair).writeSettings({ ...settings, authorities: [authority, company.root] });
    files.write({ "user-ca.crt": company.root.cert, "user.crt": cert, "user.key": key });
    const web = { ca: company.root.cert, ...(await company.issue(clientUri("web"))) };
    const tlsSecretExpiry = new X509Certificate(cert).validToDate.getTime();
    await soon(() => readTlsMetrics(member, web)).toMatchObject({ tlsSecretExpiry, tlsSecretProblem: 0 });
    const stranger = { ca: company.root.cert, ...(await company.issue("jet://shop/billing/member")) };
    for (const request of ["HZC", get("rest/cluster")]) expect(await ask(member, request, stranger)).toBe("closed");
    onTestFinished(() => chooseTlsWith(() => undefined));
    for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const) {
      expect(await ask(member, get("rest/cluster"), { ...web, maxVersion })).toBe(ok);
      nodeTls.DEFAULT_MAX_VERSION = maxVersion;
      chooseTlsWith(() => ({ ...operator, ca: [operator.ca], servername: "orders.shop.svc" }));
      const socket = openConnection(member.address).on("error", () => undefined);
      expect(await exchange(socket, get("rest/cluster")).finally(() => socket.destroy())).toBe(ok);
    }
    using own = new TlsDirectory().writePair(web).writeAuthorities([company.root]);
    using java = await startTlsClient("Java", [member], own);
    await java.call("set", "own", "a", "1");
  });

  test("a crashed member is removed without the heartbeat timeout", async () => {
    expect(auditLines(other).filter((line) => line.startsWith("event=refused"))).toEqual([]);
    await other.kill();
    await soon(() => member.command("memberCount")).toBe("1");
  });

  test("a member that cannot have TLS does not start", async () => {
    using own = new TlsDirectory().writePair(memberPair);
    own.writeSettings(settings);
    const classPath = `${await engineClassPath(version)}:${own.path}`;
    const start = (...agents: string[]) =>
      run(["java", "-XX:TieredStopAtLevel=1", ...agents, "-cp", classPath, "Main"]);
    await expect(start(own.agentOption)).rejects.toThrow(/TLS cannot start: .*NoClassDefFoundError: jetagent/);
    own.writePair(operator);
    await expect(start(agentOption, own.agentOption)).rejects.toThrow(/TLS cannot start: .*tls.crt, which names/);
    own.writePair(memberPair);
    mkdirSync(join(own.path, "META-INF/services"), { recursive: true });
    writeFileSync(join(own.path, "META-INF/services/com.hazelcast.instance.impl.NodeExtension"), "other.Extension\n");
    await expect(start(agentOption, own.agentOption)).rejects.toThrow(/TLS cannot start: .*other.Extension/);
  });

  test.each(["-Dhz.advanced-network.enabled=true", "-Dhazelcast.internal.tpc.enabled=true"])(
    "a member with %s does not start, because it would open ports without TLS",
    async (option) => {
      const javaOptions = [...(await fastStartOptions(version)), files.writePair(memberPair).agentOption, option];
      await expect(startCluster({ version, size: 1, network: "127.0.2", javaOptions })).rejects.toThrow(
        "TLS cannot start: advanced-network and tpc",
      );
    },
  );
});
