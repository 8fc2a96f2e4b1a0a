import type { V1CronJob, V1Job, V1Pod, V1PodTemplateSpec } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { fieldManager } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { backupCronJob } from "../../../src/jetcluster/core/desired/archive/backup-cron-job.ts";
import { podTemplate } from "../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { ownedFieldsDiffer } from "../../../src/kube/client/compare-owned-fields.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { createApplier } from "../../../src/kube/client/server-side-apply.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { until } from "../../cluster/run.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import {
  backupSource,
  helperKinds,
  helperPod,
  withAllHelpers,
} from "../../unit/jetcluster/core/desired/helper-pod-fixture.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
let client: KubeClient & { close(): Promise<void> };

const contextWithHelpers = (spec: JetClusterSpecInput) => desiredContext({ spec: { ...withAllHelpers, ...spec } });
const renderCronJob = (spec: JetClusterSpecInput) => backupCronJob(contextWithHelpers(spec), backupSource);

/** No scheduler runs in this test, so an admission policy stands in for the taint. */
const requirements = [
  "object.spec.tolerations.exists(t, t.key == 'dedicated')",
  "object.metadata.labels['team'] == 'data'",
  "object.spec.securityContext.runAsUser == 2000",
  "object.spec.serviceAccountName == 'members'",
];
const policy = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicy",
  metadata: { name: "platform" },
  spec: {
    matchConstraints: {
      resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    },
    validations: requirements.map((expression) => ({ expression })),
  },
};
const binding = {
  ...policy,
  kind: "ValidatingAdmissionPolicyBinding",
  spec: {
    policyName: "platform",
    validationActions: ["Deny"],
    matchResources: { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "shop" } } },
  },
};

function admit({ metadata, spec }: V1PodTemplateSpec): Promise<string> {
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { ...metadata, name: "tested", namespace: "shop" }, spec };
  return server.kubectl(["create", "--dry-run=server", "--warnings-as-errors", "-f", "-"], JSON.stringify(pod));
}

beforeAll(async () => {
  server = await startTestApiServer({ controllers: ["job-controller"] });
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
  await server.kubectl(["create", "namespace", "shop"]);
  await server.kubectl(["label", "namespace", "shop", "pod-security.kubernetes.io/enforce=restricted"]);
  // With the default ServiceAccount in place, only the policy can reject a pod.
  for (const name of ["default", "orders", "members"]) {
    await server.kubectl(["create", "serviceaccount", "-n", "shop", name]);
  }
  for (const object of [policy, binding]) await server.kubectl(["create", "-f", "-"], JSON.stringify(object));
  const isEnforced = async () => {
    const answer = await admit(podTemplate(contextWithHelpers({}))).catch(String);
    return answer.includes("ValidatingAdmissionPolicy") || undefined;
  };
  await until("the policy to be enforced", isEnforced, { timeoutMillis: 60_000 });
});

afterAll(async () => {
  await client?.close();
  await server?.stop();
});

test.each(helperKinds)("a policy that admits members because of podTemplate also admits the %s pod", async (kind) => {
  const spec = {
    tolerations: [{ key: "dedicated", operator: "Exists" }],
    securityContext: { runAsUser: 2000 },
    serviceAccountName: "members",
  };
  const context = contextWithHelpers({ podTemplate: { metadata: { labels: { team: "data" } }, spec } });
  expect(await admit(podTemplate(context))).toContain("created");
  expect(await admit(helperPod(context, kind))).toContain("created");
});

test("a node selector that is removed from the spec is removed from the backup CronJob", async () => {
  const applier = createApplier(client, fieldManager);
  const ref = { resource: resources.cronJobs, namespace: "shop", name: "orders-backup" };
  const ensure = async (spec: JetClusterSpecInput, live: KubeObject | undefined) => {
    await applier.ensure({ ref, desired: renderCronJob(spec) as object as KubeObject, live });
    return client.get<KubeObject & V1CronJob>(ref);
  };
  const before = await ensure({ scheduling: { nodeSelector: { pool: "old" } } }, undefined);
  const after = await ensure({}, before);
  expect(after.spec?.jobTemplate.spec?.template.spec).not.toHaveProperty("nodeSelector");
  expect(ownedFieldsDiffer(renderCronJob({}), after)).toBe(false);
});

test.each(["@daily", "@every 1h30m", "0 2 ? * mon-fri"])(
  "the API server accepts the CronJob for %s",
  async (schedule) => {
    const cronJob = JSON.stringify({ ...renderCronJob({ backup: { schedule } }), metadata: { name: "scheduled" } });
    expect(await server.kubectl(["create", "--dry-run=server", "-f", "-"], cronJob)).toContain("dry run");
  },
);

describe("a backup Job with a bucket", () => {
  const kubectl = (...args: readonly string[]) => server.kubectl(["-n", "backups", ...args]);
  const createJob = (name: string, ...more: readonly string[]) =>
    kubectl("create", "job", name, "--from=cronjob/orders-backup", ...more);

  beforeAll(async () => {
    await server.kubectl(["create", "namespace", "backups"]);
    await kubectl("create", "serviceaccount", "default");
    const cronJob = renderCronJob({});
    const metadata = { ...cronJob.metadata, namespace: "backups" };
    await server.kubectl(["create", "-f", "-"], JSON.stringify({ ...cronJob, metadata }));
  });

  /** Fails the Job's first pod as the kubelet would, and returns what the Job controller does next. */
  async function afterUploadFails(job: string, exitCode: number, conditions: readonly object[]) {
    await createJob(job);
    const pods = async (): Promise<V1Pod[]> =>
      JSON.parse(await kubectl("get", "pods", "-l", `job-name=${job}`, "-o", "json")).items;
    const pod = await until("the first pod", async () => (await pods())[0], { timeoutMillis: 60_000 });
    const container = { name: "upload", image: "image", imageID: "", ready: false, restartCount: 0 };
    const containerStatuses = [{ ...container, state: { terminated: { exitCode } } }];
    const patch = JSON.stringify({ status: { phase: "Failed", conditions, containerStatuses } });
    await kubectl("patch", "pod", pod.metadata?.name ?? "", "--subresource=status", "--type=merge", "-p", patch);
    const outcome = async () => {
      if ((await pods()).length > 1) return "retried";
      const { status }: V1Job = JSON.parse(await kubectl("get", "job", job, "-o", "json"));
      return status?.conditions?.some(({ type }) => type === "Failed") ? "failed" : undefined;
    };
    return until("the Job controller to react", outcome, { timeoutMillis: 120_000, everyMillis: 1_000 });
  }

  test("is created from the CronJob without warnings", async () => {
    expect(await createJob("manual", "--warnings-as-errors")).toContain("created");
  });

  test.each([
    { job: "drained", exitCode: 1, conditions: [{ type: "DisruptionTarget", status: "True" }], expected: "retried" },
    { job: "terminated", exitCode: 143, conditions: [], expected: "retried" },
    { job: "refused", exitCode: 1, conditions: [], expected: "failed" },
  ])("is $expected after its upload was $job", async ({ job, exitCode, conditions, expected }) => {
    expect(await afterUploadFails(job, exitCode, conditions)).toBe(expected);
  });
});
