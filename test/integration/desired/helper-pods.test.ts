import type { V1CronJob, V1PodTemplateSpec } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jet-cluster.ts";
import { fieldManager } from "../../../src/api/names.ts";
import { backupCronJob } from "../../../src/core/desired/backup-cron-job.ts";
import { podTemplate } from "../../../src/core/desired/pod-template.ts";
import { createApplier } from "../../../src/kube/apply.ts";
import { createKubeClient, type KubeClient } from "../../../src/kube/client.ts";
import { loadKubeConfig } from "../../../src/kube/kube-config.ts";
import { type KubeObject, resources } from "../../../src/kube/objects.ts";
import { ownedFieldsDiffer } from "../../../src/kube/owned-fields.ts";
import { until } from "../../cluster/run.ts";
import { desiredContext } from "../../unit/core/desired/desired-fixture.ts";
import { backupSource, helperKinds, helperPod, withAllHelpers } from "../../unit/core/desired/helper-pods.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
let client: KubeClient & { close(): Promise<void> };

const contextOf = (spec: JetClusterSpecInput) => desiredContext({ spec: { ...withAllHelpers, ...spec } });
const cronJobOf = (spec: JetClusterSpecInput) => backupCronJob(contextOf(spec), backupSource);

/** The real API server runs no scheduler here, so a policy stands in for the taint. */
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
  spec: { policyName: "platform", validationActions: ["Deny"] },
};

function admit({ metadata, spec }: V1PodTemplateSpec): Promise<string> {
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { ...metadata, name: "tested", namespace: "shop" }, spec };
  return server.kubectl(["create", "--dry-run=server", "--warnings-as-errors", "-f", "-"], JSON.stringify(pod));
}

beforeAll(async () => {
  server = await startTestApiServer();
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
  await server.kubectl(["create", "namespace", "shop"]);
  await server.kubectl(["label", "namespace", "shop", "pod-security.kubernetes.io/enforce=restricted"]);
  for (const name of ["orders", "members"]) await server.kubectl(["create", "serviceaccount", "-n", "shop", name]);
  for (const object of [policy, binding]) await server.kubectl(["create", "-f", "-"], JSON.stringify(object));
  const isEnforced = async () => {
    const answer = await admit(podTemplate(contextOf({}))).catch(String);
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
  const context = contextOf({ podTemplate: { metadata: { labels: { team: "data" } }, spec } });
  expect(await admit(podTemplate(context))).toContain("created");
  expect(await admit(helperPod(context, kind))).toContain("created");
});

test("a node selector that is removed from the spec is removed from the backup CronJob", async () => {
  const applier = createApplier(client, fieldManager);
  const ref = { resource: resources.cronJobs, namespace: "shop", name: "orders-backup" };
  const ensure = async (spec: JetClusterSpecInput, live: KubeObject | undefined) => {
    await applier.ensure({ ref, desired: cronJobOf(spec) as object as KubeObject, live });
    return client.get<KubeObject & V1CronJob>(ref);
  };
  const before = await ensure({ scheduling: { nodeSelector: { pool: "old" } } }, undefined);
  const after = await ensure({}, before);
  expect(after.spec?.jobTemplate.spec?.template.spec).not.toHaveProperty("nodeSelector");
  expect(ownedFieldsDiffer(cronJobOf({}), after)).toBe(false);
});
