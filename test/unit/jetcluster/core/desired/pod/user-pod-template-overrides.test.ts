import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { engineFiles } from "../../../../../../src/jetcluster/core/desired/engine-config/render-config-files.ts";
import { desiredHashes } from "../../../../../../src/jetcluster/core/desired/hashes-and-config-changes.ts";
import { podTemplate } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { desiredContext } from "../desired-fixture.ts";

test("podTemplate overrides the defaults, and dedicated spec fields override podTemplate", () => {
  const spec: JetClusterSpecInput = {
    podMetadata: { labels: { team: "field" } },
    scheduling: { priorityClassName: "field", nodeSelector: { pool: "field" } },
    podSecurityContext: { runAsUser: 2 },
    podTemplate: {
      metadata: { labels: { team: "template", "app.kubernetes.io/name": "template" } },
      spec: {
        serviceAccountName: "template",
        priorityClassName: "template",
        nodeSelector: { pool: "template", disk: "ssd" },
        securityContext: { runAsUser: 3, fsGroup: 3 },
      },
    },
  };
  expect(podTemplate(desiredContext({ spec }))).toMatchObject({
    metadata: { labels: { team: "field", "app.kubernetes.io/name": "hazelcast-jet" } },
    spec: {
      serviceAccountName: "template",
      priorityClassName: "field",
      nodeSelector: { pool: "field", disk: "ssd" },
      securityContext: { runAsUser: 2, fsGroup: 3, runAsNonRoot: true },
    },
  });
});

test("the graceful shutdown timeout of the engine fits a custom grace period", () => {
  const context = desiredContext({ spec: { podTemplate: { spec: { terminationGracePeriodSeconds: 200 } } } });
  expect(engineFiles(context)["hazelcast.yaml"]).toContain('hazelcast.graceful.shutdown.max.wait: "140"');
});

function restartKind(from: JetClusterSpecInput, to: JetClusterSpecInput): string {
  const files = engineFiles(desiredContext({ spec: from }));
  const [before, after] = [from, to].map((spec) => {
    const context = desiredContext({ spec });
    return desiredHashes(context, context.cluster, context.engine, files);
  });
  if (before?.specHash === after?.specHash || before?.templateHash === after?.templateHash) return "never";
  return before?.restartHash === after?.restartHash && after?.sharedChanges.length === 0 ? "one by one" : "together";
}

test.each<[JetClusterSpecInput, string]>([
  [{ podTemplate: { spec: { schedulerName: "other" } } }, "one by one"],
  [{ serviceAccount: { annotations: { role: "shop" } } }, "one by one"],
  [{ classPath: [{ name: "a", configMap: { name: "a" } }] }, "one by one"],
  [{ config: { secrets: [{ name: "a", secretKeyRef: { name: "a", key: "a" } }] } }, "one by one"],
  [{ externalAccess: { type: "NodePort" } }, "one by one"],
  [{ zoneAware: true }, "together"],
  [{ zoneAware: false }, "never"],
])("adding or removing %j restarts members: %s", (spec, how) => {
  expect([restartKind({}, spec), restartKind(spec, {})]).toEqual([how, how]);
});

test("a change of externalAccess restarts members only if it changes their addresses", () => {
  const externalAccess = { type: "LoadBalancer" } as const;
  expect(restartKind({ externalAccess }, { externalAccess: { ...externalAccess, annotations: { a: "b" } } })).toBe(
    "never",
  );
  expect(restartKind({ externalAccess }, { externalAccess: { type: "NodePort" } })).toBe("one by one");
});
