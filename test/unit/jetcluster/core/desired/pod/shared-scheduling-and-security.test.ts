import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { podTemplate } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { desiredContext } from "../desired-fixture.ts";
import { helperKinds, helperPod, withAllHelpers } from "../helper-pod-fixture.ts";

const contextWithHelpers = (spec: JetClusterSpecInput) => desiredContext({ spec: { ...withAllHelpers, ...spec } });

const nodeAffinity = {
  requiredDuringSchedulingIgnoredDuringExecution: {
    nodeSelectorTerms: [{ matchExpressions: [{ key: "pool", operator: "Exists" }] }],
  },
};
const shared = {
  nodeSelector: { pool: "jet" },
  tolerations: [{ key: "dedicated", operator: "Exists" }],
  affinity: { nodeAffinity },
  priorityClassName: "high",
  schedulerName: "batch",
  runtimeClassName: "sandboxed",
  imagePullSecrets: [{ name: "pull" }],
  serviceAccountName: "members",
  hostUsers: false,
  hostAliases: [{ ip: "192.0.2.1", hostnames: ["store"] }],
  dnsConfig: { searches: ["corp.example"] },
  securityContext: { runAsUser: 2000, fsGroup: 3000, seLinuxOptions: { level: "s0:c1,c2" } },
};

describe.each(helperKinds)("the %s pod", (kind) => {
  test("gets the admission and scheduling settings of podTemplate", () => {
    const metadata = { labels: { team: "data" }, annotations: { "example.com/owner": "data" } };
    const context = contextWithHelpers({ podTemplate: { metadata, spec: shared } });
    expect(podTemplate(context)).toMatchObject({ metadata, spec: shared });
    expect(helperPod(context, kind)).toMatchObject({ metadata, spec: shared });
  });

  test("resolves conflicts between podTemplate and the dedicated fields as member pods do", () => {
    const context = contextWithHelpers({
      podTemplate: { spec: shared },
      scheduling: { nodeSelector: { disk: "ssd" }, tolerations: [{ operator: "Exists" }], priorityClassName: "low" },
      imagePullSecrets: [{ name: "other" }],
      podSecurityContext: { runAsUser: 2001 },
    });
    const expected = {
      nodeSelector: { pool: "jet", disk: "ssd" },
      tolerations: [{ operator: "Exists" }],
      priorityClassName: "low",
      imagePullSecrets: [{ name: "other" }],
      securityContext: { runAsUser: 2001, fsGroup: 3000 },
    };
    expect(podTemplate(context).spec).toMatchObject(expected);
    expect(helperPod(context, kind).spec).toMatchObject(expected);
  });

  test("runs every container as the user of the engine container", () => {
    const { spec } = helperPod(contextWithHelpers({ containerSecurityContext: { runAsUser: 2002 } }), kind);
    const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
    expect(new Set(containers.map(({ securityContext }) => securityContext?.runAsUser))).toEqual(new Set([2002]));
  });

  test("gets none of the members' sidecars, volumes, privileges or spreading", () => {
    const spec = {
      containers: [
        { name: "engine", securityContext: { runAsUser: 0, privileged: true } },
        { name: "logs", image: "logs" },
      ],
      volumes: [{ name: "cache", emptyDir: {} }],
      securityContext: { runAsUser: 0, runAsNonRoot: false, sysctls: [{ name: "net.core.somaxconn", value: "1024" }] },
      affinity: { podAntiAffinity: {} },
      automountServiceAccountToken: true,
    };
    const metadata = { annotations: { "kubectl.kubernetes.io/default-container": "engine" } };
    expect(helperPod(contextWithHelpers({ podTemplate: { metadata, spec } }), kind)).toEqual(
      helperPod(contextWithHelpers({}), kind),
    );
  });

  test("keeps the identity that wrote the archives of an earlier operator version", () => {
    const context = contextWithHelpers({ podTemplate: { spec: shared }, podSecurityContext: { runAsGroup: 4000 } });
    const { spec } = helperPod({ ...context, archiveHasLegacyOwner: true }, kind);
    expect(spec?.securityContext).toMatchObject({ runAsUser: 65_532, runAsGroup: 4000, fsGroup: 65_532 });
    expect(spec).not.toHaveProperty("serviceAccountName");
    expect(spec?.tolerations).toEqual(shared.tolerations);
  });
});

test.each([
  { access: { serviceAccountName: "uploads" }, expected: "uploads" },
  { access: { serviceAccountName: "uploads", credentialsSecretRef: { name: "keys" } }, expected: "uploads" },
  { access: {}, expected: undefined },
])("the members' ServiceAccount does not replace the bucket identity $access", ({ access, expected }) => {
  const context = contextWithHelpers({
    podTemplate: { spec: shared },
    backup: { to: { s3: { bucket: "backups", ...access } } },
  });
  expect(helperPod(context, "backup").spec?.serviceAccountName).toBe(expected);
});
