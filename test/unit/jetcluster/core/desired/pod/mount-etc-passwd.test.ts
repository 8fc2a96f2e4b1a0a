import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { podTemplate } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { desiredContext } from "../desired-fixture.ts";

/** Follows the operator's mount to its volume and to the annotation, as the kubelet does. */
function mountedPasswd(spec: JetClusterSpecInput): string | undefined {
  const { metadata, spec: pod } = podTemplate(desiredContext({ spec }));
  const mount = pod?.containers[0]?.volumeMounts?.findLast(({ name }) => name === "jet-operator-passwd");
  const items = pod?.volumes?.find(({ name }) => name === mount?.name)?.downwardAPI?.items;
  const fieldPath = items?.find(({ path }) => path === mount?.subPath)?.fieldRef?.fieldPath ?? "";
  return metadata?.annotations?.[/^metadata\.annotations\['(.+)'\]$/.exec(fieldPath)?.[1] ?? ""];
}

const withEngine = (engine: object) => ({ podTemplate: { spec: { containers: [{ name: "engine", ...engine }] } } });
const mounting = (mountPath: string) => withEngine({ volumeMounts: [{ name: "users", mountPath }] });

test("a public image gets entries for root and for the member's user", () => {
  expect(mountedPasswd({})).toBe("root:x:0:0:root:/root:/bin/sh\nhazelcast:x:1000:1000::/tmp:/bin/sh\n");
});

test.each<[string, JetClusterSpecInput, string]>([
  ["podSecurityContext", { podSecurityContext: { runAsUser: 2000, runAsGroup: 3000 } }, "2000:3000"],
  ["the pod in podTemplate", { podTemplate: { spec: { securityContext: { runAsUser: 2000 } } } }, "2000:1000"],
  [
    "the container in podTemplate before those of the pod",
    { ...withEngine({ securityContext: { runAsUser: 2001 } }), podSecurityContext: { runAsUser: 2000, runAsGroup: 5 } },
    "2001:5",
  ],
  [
    "containerSecurityContext before all others",
    { ...withEngine({ securityContext: { runAsUser: 2001 } }), containerSecurityContext: { runAsUser: 2002 } },
    "2002:1000",
  ],
])("the entry uses the IDs of %s", (_, spec, ids) => {
  expect(mountedPasswd(spec)).toContain(`\nhazelcast:x:${ids}:`);
});

test.each([
  "hazelcast/hazelcast",
  "mirror.example:5000/hub/hazelcast/hazelcast-enterprise",
  "mirror.example/hazelcast-jet",
  "hazelcast-jet-enterprise",
])("the mirror %s gets the file", (repository) => {
  expect(mountedPasswd({ image: { repository } })).toBeDefined();
});

test.each<[string, JetClusterSpecInput]>([
  ["a custom image", { image: { repository: "registry.example/hazelcast-with-jars" } }],
  ["a custom image whose name ends like a public one", { image: { repository: "registry.example/my-hazelcast" } }],
  ["a container that already mounts it", mounting("/etc/passwd")],
  ["a member that runs as root", withEngine({ securityContext: { runAsUser: 0 } })],
])("the file is not mounted into %s", (_, spec) => {
  expect(JSON.stringify(podTemplate(desiredContext({ spec })))).not.toMatch(/jet-operator(-|\.io\/)passwd/);
});

test("other mounts below /etc do not prevent the file", () => {
  expect(mountedPasswd(mounting("/etc/ssl"))).toBeDefined();
});
