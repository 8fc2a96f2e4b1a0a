/** Runs a job with the guide's TLS settings and its list of permissions, against a broker that requires both. */

import { createPrivateKey } from "node:crypto";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createCertificateAuthority, type Identity } from "../../cluster/authority.ts";
import { engineJobs, knownValue, signal } from "../launcher/deployments.ts";
import { frugalJavaOptions, startKafkaRig } from "./kafka-rig.ts";

const directory = mkdtempDisposableSync(join(tmpdir(), "jet-kafka-tls-"));
const ca = await createCertificateAuthority(directory.path);

async function writeKeyStore(identity: Identity): Promise<void> {
  await ca.issue(identity);
  const read = (extension: string) => readFileSync(ca.path(`${identity.name}.${extension}`), "utf8");
  const key = createPrivateKey(read("key")).export({ type: "pkcs8", format: "pem" });
  writeFileSync(ca.path(`${identity.name}.pem`), `${key}${read("crt")}`);
}

await writeKeyStore({ name: "broker", subject: "/CN=broker", alternatives: ["DNS:localhost"] });
await writeKeyStore({ name: "client", subject: "/CN=job" });

const guide = readFileSync(join(import.meta.dirname, "../../../docs/guide/sources-and-sinks.md"), "utf8");
const documented = guide
  .match(/^(security\.protocol|ssl\.\S+)=\S+$/gm)!
  .map((line) => line.replace("/etc/kafka", directory.path));

const { rig, stop } = await startKafkaRig({
  size: 1,
  javaOptions: frugalJavaOptions,
  brokerSettings: [
    "listeners=LOCAL://localhost:9091,OPEN://:9092,CONTROLLER://localhost:9093,SECURE://:9095",
    "advertised.listeners=LOCAL://localhost:9091,OPEN://localhost:9092,SECURE://localhost:9095",
    "listener.security.protocol.map=LOCAL:PLAINTEXT,OPEN:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SSL",
    ...documented.filter((line) => line.startsWith("ssl.")).map((line) => line.replace("client.pem", "broker.pem")),
    "ssl.client.auth=required",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    // The test itself uses the plain listener.
    "super.users=User:ANONYMOUS",
  ],
});

afterAll(async () => {
  await stop();
  directory.remove();
});

const polling = { timeout: 120_000, interval: 500 };

async function allow(resource: string, operations: readonly string[]): Promise<void> {
  for (const operation of operations) await rig.command(`kafka allow User:CN=job ${resource} ${operation}`);
}

test("a job is suspended while a permission is missing, and exact across a crash with the guide's", {
  timeout: 400_000,
}, async () => {
  for (const topic of ["orders", "orders_out"]) await rig.command(`kafka create ${topic} 1 3600000`);
  await allow("topic orders LITERAL", ["read", "describe", "describe_configs"]);
  await allow("group shop LITERAL", ["read"]);
  await allow("topic orders_out LITERAL", ["write", "describe"]);
  await rig.command("kafka write orders 50 #");
  const id = await rig.command(
    `kafka copy orders 500 bootstrap.servers=localhost:9095 group.id=shop ${documented.join(" ")}`,
  );
  const cause = expect.stringContaining("TransactionalIdAuthorizationException");
  expect((await rig.waitFor(id, "SUSPENDED")).suspension).toEqual({ by: "Engine", cause });

  await allow("transactional_id jet.job- PREFIXED", ["write", "describe"]);
  knownValue(await engineJobs.resume(rig.target, id, signal));
  const numbers = (count: number) => Array.from({ length: count }, (_, number) => number).join(",");
  await expect.poll(() => rig.command("kafka results orders_out"), polling).toBe(numbers(50));
  await rig.command("kafka write orders 50 #");
  await rig.command(`kafka crash ${id}`);
  await expect.poll(() => rig.command("kafka results orders_out"), polling).toBe(numbers(100));

  await expect.poll(() => rig.command("kafka committed shop"), polling).toBe("100");
  const retention = async () =>
    knownValue(await engineJobs.details(rig.target, [id], signal)).get(id)?.kafka?.retention?.lines;
  await expect.poll(retention, polling).toEqual(["3600000 orders"]);
});
