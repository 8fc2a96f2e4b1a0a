import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { mavenArtifact } from "../../images/maven.ts";
import { cluster } from "../../unit/cli/cluster-fixture.ts";
import { apiServer } from "../../unit/cli/fake-api-server.ts";
import { startCluster } from "../engine/members.ts";

/** Returns the log of a real member that colors its lines with Log4j, as the public images do. */
async function coloredMemberLog(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "jet-log-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const config = join(directory, "log4j2.properties");
  const log = join(directory, "member.log");
  const properties = [
    "appender.file.type=File",
    "appender.file.name=FILE",
    `appender.file.fileName=${log}`,
    "appender.file.layout.type=PatternLayout",
    "appender.file.layout.pattern=[%highlight{%5p}{INFO=green}] [%style{%t}{cyan}] [%style{%c{1.}}{blue}]: %m%n",
    "rootLogger.level=info",
    "rootLogger.appenderRef.file.ref=FILE",
  ];
  writeFileSync(config, properties.join("\n"));
  const classPath = await Promise.all(
    ["api", "core"].map((part) => mavenArtifact(`org.apache.logging.log4j:log4j-${part}:2.17.0`, () => undefined)),
  );
  const logging = ["-Dhazelcast.logging.type=log4j2", `-Dlog4j.configurationFile=${config}`];
  const javaOptions = ["-XX:TieredStopAtLevel=1", ...logging];
  await using _members = await startCluster({ version: "5.7.0", size: 1, partitions: 7, classPath, javaOptions });
  return readFileSync(log, "utf8");
}

test("kubectl jet logs removes the color codes of a real member", async () => {
  const log = await coloredMemberLog();
  expect(log).toContain("\u001b[32m INFO");
  // A real API server gets logs from the kubelet, which these tests do not have.
  const api = await apiServer();
  onTestFinished(() => api.stop());
  const labels = { "jet-operator.io/cluster": "orders" };
  api.objects["jetclusters"] = [cluster("orders")];
  const metadata = { name: "orders-0", namespace: "shop", resourceVersion: "1", labels };
  api.objects["pods"] = [{ metadata, spec: { containers: [{ name: "engine" }] } }];
  api.logs["orders-0"] = log.replaceAll(/^(?=.)/gm, "2026-01-01T11:00:00Z ");
  const { printed } = await api.plugin("logs", "orders", "orders-0");
  expect(printed).toMatch(/^\[ INFO\] \[main\] .* is STARTED$/m);
  for (const form of ["\u001b", "\\u{1b}"]) expect(printed).not.toContain(form);
});
