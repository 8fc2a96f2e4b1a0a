import type { V1StatefulSet } from "@kubernetes/client-node";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { memoryLimitVariable } from "../../../src/jetcluster/core/desired/pod/jvm-heap-size.ts";
import { passwdPart } from "../../../src/jetcluster/core/desired/pod/mount-etc-passwd.ts";
import { ownedFieldsDiffer } from "../../../src/kube/client/compare-owned-fields.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { waitForBlockerContaining } from "../support/jobs/job-cluster.ts";
import { serveJars } from "../support/members/jar-sources.ts";
import { disposableSpec, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/**
 * Like the public image, the Jet 4.5 test image has no user 1000, no curl and no wget. Its start script traces the
 * java command, and its Java does not detect the memory limit. One member starts twice: with a mistake, and without it.
 */
const namespace = "jet-e2e-public-images";
const version = "4.5.4";
const licenseKey = "yellowbird";

let operator: Release;
let cluster: TestedCluster;
let spec: JetClusterSpecInput;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "public-images", version });
  cluster = testedCluster(namespace, "shop");
  const { url } = await serveJars(cluster);
  await cluster.kubectl("create", "secret", "generic", "license", `--from-literal=JET_LICENSE_KEY=${licenseKey}`);
  await cluster.api.request("POST", `/api/v1/namespaces/${namespace}/limitranges`, {
    metadata: { name: "memory" },
    spec: { limits: [{ type: "Container", default: { memory: "500Mi" }, defaultRequest: { memory: "300Mi" } }] },
  });
  spec = { ...disposableSpec, version, replicas: 1, losslessRestart: { mode: "Disabled" }, classPath: [url] };
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(() => operator?.end());

test("the status of a member that cannot start has the cause, and neither the traced command nor the license key", async () => {
  // With licenseKeySecretRef, the cluster would need an Enterprise image.
  const containers = [{ name: "engine", envFrom: [{ secretRef: { name: "license" } }] }];
  await cluster.apply({ ...spec, jvm: { options: ["-XX:+NoSuchOption"] }, podTemplate: { spec: { containers } } });
  const { observed } = await waitForBlockerContaining(cluster, "exit code 1");
  expect(observed).toContain("exit code 1: Unrecognized VM option 'NoSuchOption'");
  const objects = await cluster.kubectl("get", "jetclusters,pods,events", "-o=json");
  expect(objects).not.toContain(licenseKey);
  expect(objects).not.toContain("JetMemberStarter");
});

describe("after the mistake is corrected", () => {
  let log: string;

  beforeAll(async () => {
    await cluster.apply({ ...spec, jvm: { options: ["-XshowSettings:properties", "-XX:+PrintCommandLineFlags"] } });
    await cluster.ready(1);
    log = await cluster.kubectl("logs", "shop-0", "-c", "engine");
  });

  test("Java knows the member's user", () => {
    expect(log).toContain("user.name = hazelcast");
    expect(log).toContain("user.home = /tmp");
  });

  test("the agent patches the snapshot writer", () => {
    expect(log).toContain("The patch against lost snapshot entries is installed.");
  });

  test("the jar from a URL is on the classpath", () => {
    expect(log).toContain("/opt/jet-operator/classes/of-url/of-url.jar");
  });

  test("the heap is 60% of the memory limit from the LimitRange, which Java does not detect", () => {
    expect(log).toContain("-XX:-UseContainerSupport");
    expect(log).toContain(`-XX:MaxHeapSize=${300 * 2 ** 20} `);
  });

  test("the operator does not mistake the API server's defaults for a manual change", async () => {
    const live = (await cluster.api.request("GET", cluster.at("apps/statefulsets", "shop"))) as V1StatefulSet;
    const written = {
      volumes: passwdPart(desiredContext())!.volumes,
      containers: [{ name: "engine", env: [memoryLimitVariable()] }],
    };
    expect(ownedFieldsDiffer(written, live.spec!.template.spec!)).toBe(false);
  });
});
