import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { podTemplate } from "../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { launcherConfigMap } from "../../../../../src/jetjob/core/desired/launcher-config-map.ts";
import { prepareJob } from "../../../../../src/jetjob/core/desired/prepare-job.ts";
import { expandLikeKubelet, type PreparationCase, preparationInputs } from "./preparation-fixture.ts";

const jar = { image: "example/fraud:1", path: "/jobs/fraud.jar" };
const sha256 = "AB".repeat(32);
const sources = {
  image: { jar },
  url: { jar: { url: "https://example.com/fraud.jar", sha256 } },
  configMap: { jar: { configMap: { name: "jars", key: "fraud.jar" } } },
  sql: { sql: { statement: "SINK INTO a SELECT * FROM b" } },
};

const podOf = (given: PreparationCase) => prepareJob(...preparationInputs(given)).spec!.template.spec!;
const mainOf = (given: PreparationCase) => podOf(given).containers[0]!;

test("the Job belongs to the JetJob, is not retried, and its pod is not selected as a member", () => {
  const cluster = { podMetadata: { labels: { team: "data" } } };
  const { metadata, spec } = prepareJob(...preparationInputs({ spec: { jar }, cluster }));
  expect(metadata).toMatchObject({
    name: "fraud-prepare-3",
    namespace: "shop",
    ownerReferences: [{ kind: "JetJob", name: "fraud", uid: "uid-of-fraud", controller: true }],
  });
  expect(spec).toMatchObject({ backoffLimit: 0, template: { spec: { restartPolicy: "Never" } } });
  for (const labels of [metadata?.labels, spec?.template.metadata?.labels]) {
    expect(labels).toMatchObject({
      team: "data",
      "jet-operator.io/job": "fraud",
      "jet-operator.io/task": "prepare",
      "jet-operator.io/job-helper-of": "orders",
    });
    expect(Object.keys(labels ?? {})).not.toContain("jet-operator.io/cluster");
  }
});

test("the launcher has the optimizing compiler only where it may encrypt a large JAR", () => {
  const optimizes = (spec: PreparationCase["spec"], helpersUseTls: boolean) => {
    const [context, task] = preparationInputs({ spec });
    const pod = prepareJob({ ...context, cluster: { ...context.cluster, helpersUseTls } }, task).spec!.template.spec!;
    return !pod.containers[0]?.command?.includes("-XX:TieredStopAtLevel=1");
  };
  const optimized = (helpersUseTls: boolean) =>
    Object.entries(sources).flatMap(([name, spec]) => (optimizes(spec, helpersUseTls) ? name : []));
  expect([optimized(true), optimized(false)]).toEqual([["image", "url"], []]);
});

test.each(Object.entries(sources))("the pod for the source %s is restricted and has no token", (_, spec) => {
  const classPath = [{ name: "lib", url: "https://example.com/lib.jar", sha256 }];
  const pod = podOf({ spec, cluster: { classPath } });
  expect(pod).toMatchObject({
    automountServiceAccountToken: false,
    securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: "RuntimeDefault" } },
  });
  const volumes = pod.volumes?.map(({ name }) => name);
  for (const container of [...pod.containers, ...(pod.initContainers ?? [])]) {
    expect(container).toMatchObject({
      image: expect.any(String),
      resources: { limits: { memory: "1Gi" } },
      securityContext: {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"] },
      },
    });
    for (const { name } of container.volumeMounts ?? []) expect(volumes).toContain(name);
  }
});

test.each(["5.7.0", "4.5.4"])("the launcher runs in the image of %s members, where they can run", (version) => {
  const cluster = {
    image: { pullPolicy: "Always" as const },
    scheduling: { nodeSelector: { pool: "jet" } },
    podSecurityContext: { runAsUser: 2000 },
    imagePullSecrets: [{ name: "engine" }],
  };
  const spec = {
    jar,
    pod: { imagePullSecrets: [{ name: "jars" }, { name: "engine" }], resources: { limits: { cpu: 2 } } },
  };
  const [context] = preparationInputs({ spec, cluster, version });
  const { image } = podTemplate(context.cluster).spec!.containers[0]!;
  const pod = podOf({ spec, cluster, version });
  expect(pod).toMatchObject({
    nodeSelector: { pool: "jet" },
    securityContext: { runAsUser: 2000 },
    imagePullSecrets: [{ name: "engine" }, { name: "jars" }],
    initContainers: [{ name: "jar", image: jar.image }],
    containers: [{ name: "main", image, imagePullPolicy: "Always" }],
  });
  expect(pod.containers[0]?.resources).toEqual({ limits: { cpu: "2" } });
});

test("the pod runs the JAR of the launcher's ConfigMap", () => {
  const { metadata, binaryData = {} } = launcherConfigMap(preparationInputs({ spec: { jar } })[0]);
  const volume = podOf({ spec: { jar } }).volumes?.find(({ configMap }) => configMap?.name === "fraud-job-launcher");
  expect(metadata?.name).toBe("fraud-job-launcher");
  expect(volume?.configMap?.items?.map(({ key }) => key)).toEqual(Object.keys(binaryData));
  expect(podOf({ spec: { jar } }).containers[0]?.command).toContain("/opt/jet-operator/launcher/launcher.jar");
});

test("arguments, SQL and values of variables survive the kubelet's expansion", async () => {
  const texts = fc.string({ unit: fc.constantFrom("$", "$$", "$(A)", "(", ")", "A", " ", "=", "\n"), minLength: 1 });
  const expanded = (list: readonly (string | undefined)[] = []) =>
    list.map((text) => expandLikeKubelet(text ?? "", { A: "x" }));
  const survives = fc.property(texts, (text) => {
    const main = mainOf({
      spec: { jar: { ...jar, arguments: [text, ""] }, pod: { env: [{ name: "B", value: text }] } },
    });
    expect(expanded(main.args).slice(-2)).toEqual([`--argument=${text}`, "--argument="]);
    expect(expanded(main.env?.map(({ value }) => value))).toEqual([text]);
    const { args } = mainOf({ spec: { sql: { mappings: [text], statement: text } } });
    expect(expanded(args).slice(-2)).toEqual([`--mapping=${text}`, `--statement=${text}`]);
  });
  await fc.assert(survives, { seed: 1, numRuns: 30 });
});

describe("the launcher's arguments", () => {
  test("come from the task's program, which differs from the spec in a rollback", () => {
    const [context, task] = preparationInputs({ spec: { jar: { ...jar, mainClass: "New" } } });
    const env = [
      { name: "PLAIN", value: "x" },
      { name: "LOGIN", valueFrom: { secretKeyRef: { name: "database", key: "login" } } },
    ];
    const program = { jar: { ...jar, mainClass: "Old", sha256 }, env, config: { splitBrainProtection: false } };
    const main = prepareJob(context, { ...task, program }).spec!.template.spec!.containers[0]!;
    expect(main.env).toEqual(env);
    expect(main.args?.filter((argument) => /^--(main-class|sha256|secret|split|guarantee|key)/.test(argument))).toEqual(
      [
        "--key=uid-of-fraud/3",
        "--split-brain-protection=false",
        "--secret=LOGIN",
        `--sha256=${sha256.toLowerCase()}`,
        "--main-class=Old",
      ],
    );
  });

  test.each([
    [600, 120],
    [30, 30],
  ])("limit main, with a progress deadline of %i s, to %i s", (progressDeadlineSeconds, seconds) => {
    expect(mainOf({ spec: { jar, upgrade: { progressDeadlineSeconds } } }).args).toContain(`--main-seconds=${seconds}`);
  });

  test("include the cluster's IP family and serialization settings", () => {
    const config = { hazelcast: { serialization: { "enable-compression": true } } };
    const { command, args } = mainOf({ spec: { jar }, cluster: { config, network: { ipFamily: "IPv6" } } });
    expect(command).toContain("-Djava.net.preferIPv6Addresses=true");
    expect(args).toContain("--enable-compression=true");
  });
});

test("of the members' variables, the pod gets only those that extend the class path", () => {
  const env = [
    { name: "JET_MODULES", value: "kafka" },
    { name: "DATABASE_LOGIN", value: "members" },
  ];
  expect(mainOf({ spec: { jar }, cluster: { env } }).env).toEqual([env[0]]);
});

test.each([
  ["5.7.0", [], []],
  ["5.10.0", [], ["-Djetoperator.aggregates=false", "-Djetoperator.orderUpdates=false"]],
  ["5.7.0", ["-Djetoperator.inspectJobs=false", "-Dother=false"], ["-Djetoperator.inspectJobs=false"]],
])("on %s with the members' options %j, the launcher gets the switches %j", (version, options, expected) => {
  const { command } = mainOf({ spec: { jar }, version, cluster: { jvm: { options } } });
  expect(command?.filter((word) => word.endsWith("=false"))).toEqual(expected);
});

test.each([
  ["5.7.0", "Automatic", true],
  ["5.7.0", "Refuse", false],
  ["5.2.5", "Automatic", false],
] as const)(
  "on %s with quorumRefresh %s, the default of split-brain protection is %s",
  (version, quorumRefresh, expected) => {
    const spec = { jar: { image: "example/fraud:1", path: "/fraud.jar" } };
    const job = prepareJob(...preparationInputs({ spec, version, cluster: { jobs: { quorumRefresh } } }));
    expect(job.spec?.template.spec?.containers[0]?.args).toContain(`--default-split-brain-protection=${expected}`);
  },
);
