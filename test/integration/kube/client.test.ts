import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import {
  AlreadyExistsError,
  ConflictError,
  ForbiddenError,
  GoneError,
  InvalidError,
  isWriteRejection,
  NotFoundError,
} from "../../../src/kube/errors.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";
import { runDryRunWrites, runDryRunWritesInSimulation } from "./dry-run.ts";

let server: TestApiServer;
let client: KubeClient;
const fieldManager = "test";
const namespace = "default";

const policy = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicy",
  metadata: { name: "no-such-data" },
  spec: {
    matchConstraints: {
      resourceRules: [
        { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources: ["configmaps"] },
      ],
    },
    validations: [{ expression: "!has(object.data) || !('refuse' in object.data)", message: "not these data" }],
  },
};
const binding = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicyBinding",
  metadata: { name: "no-such-data" },
  spec: { policyName: "no-such-data", validationActions: ["Deny"] },
};

interface ConfigMap extends KubeObject {
  data?: Record<string, string>;
}

const configMap = (name: string) => ({ resource: resources.configMaps, namespace, name });
const body = (name: string, data: Record<string, string>) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace },
  data,
});

beforeAll(async () => {
  server = await startTestApiServer();
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
});
afterAll(() => server?.stop());

describe("the client on a real API server", () => {
  test("creates, reads, replaces and deletes objects, and preserves fields that its types do not declare", async () => {
    const created = await client.create<ConfigMap>(configMap("a"), body("a", { k: "1" }), { fieldManager });
    expect(created.metadata.uid).toBeTruthy();
    const read = await client.get<ConfigMap & { metadata: { managedFields?: unknown[] } }>(configMap("a"));
    expect(read.metadata.managedFields).toHaveLength(1);
    const replaced = await client.replace<ConfigMap>(configMap("a"), { ...read, data: { k: "2" } }, { fieldManager });
    expect(replaced.data).toEqual({ k: "2" });
    await client.delete(configMap("a"), { uid: created.metadata.uid });
    await expect(client.get(configMap("a"))).rejects.toThrow(NotFoundError);
  });

  test("creating a duplicate fails with AlreadyExists, and replacing a stale version fails with Conflict", async () => {
    const first = await client.create<ConfigMap>(configMap("b"), body("b", {}), { fieldManager });
    await expect(client.create(configMap("b"), body("b", {}), { fieldManager })).rejects.toThrow(AlreadyExistsError);
    await client.replace(configMap("b"), { ...first, data: { k: "new" } }, { fieldManager });
    await expect(client.replace(configMap("b"), first, { fieldManager })).rejects.toThrow(ConflictError);
  });

  test("a JSON patch fails with Invalid and changes nothing if its test fails, and is applied if its test succeeds", async () => {
    await client.create(configMap("c"), body("c", { k: "1" }), { fieldManager });
    const patch = (seen: string) =>
      client.jsonPatch<ConfigMap>(
        configMap("c"),
        [
          { op: "test", path: "/data/k", value: seen },
          { op: "replace", path: "/data/k", value: "changed" },
        ],
        { fieldManager },
      );
    const failed = await patch("other").catch((caught: unknown) => caught);
    expect(failed).toBeInstanceOf(InvalidError);
    expect(isWriteRejection(failed)).toBe(false);
    expect((await client.get<ConfigMap>(configMap("c"))).data).toEqual({ k: "1" });
    expect((await patch("1")).data).toEqual({ k: "changed" });
  });

  test("a JSON patch can test a value with any character", async () => {
    const characters = Array.from({ length: 0x10100 }, (_, code) => String.fromCodePoint(code)).join("");
    const text = `${characters} \\u003e \\> \\ud800 \u{10ffff}`;
    const stored = await client.create<ConfigMap>(configMap("c1"), body("c1", { k: text }), { fieldManager });
    const operations = [
      { op: "test", path: "/data/k", value: text },
      { op: "test", path: "/data", value: stored.data },
      { op: "add", path: "/data/copy", value: text },
    ] as const;
    const patched = await client.jsonPatch<ConfigMap>(configMap("c1"), operations, { fieldManager });
    expect(patched.data).toEqual({ k: text.toWellFormed(), copy: text.toWellFormed() });
  });

  test("a JSON patch that tests a missing path also fails with Invalid", async () => {
    await client.create(configMap("c2"), body("c2", {}), { fieldManager });
    const operations = [{ op: "test" as const, path: "/metadata/annotations/ledger", value: "x" }];
    await expect(client.jsonPatch(configMap("c2"), operations, { fieldManager })).rejects.toThrow(InvalidError);
  });

  test("a dry run is rejected like the real write and stores nothing, as in the simulation", async () => {
    const real = await runDryRunWrites(client);
    expect(real).toEqual({
      patched: { data: { k: "changed" }, isNew: false },
      patchedOther: 422,
      createdAgain: 409,
      created: { data: { k: "1" }, isNew: true },
      left: { data: { k: "1" }, isNew: false },
      leftOther: 404,
    });
    expect(await runDryRunWritesInSimulation()).toEqual(real);
  });

  test("a delete with another object's UID fails with Conflict and deletes nothing", async () => {
    await client.create(configMap("d"), body("d", {}), { fieldManager });
    const wrong = client.delete(configMap("d"), { uid: "00000000-0000-0000-0000-000000000000" });
    await expect(wrong).rejects.toThrow(ConflictError);
    await expect(client.get(configMap("d"))).resolves.toBeDefined();
  });

  test("server-side apply owns its fields, takes over with force, and preserves the fields of other managers", async () => {
    const apply = (manager: string, data: Record<string, string>, force: boolean) =>
      client.apply<ConfigMap>(configMap("e"), body("e", data), { fieldManager: manager, force });
    await apply("ours", { mine: "1", shared: "ours" }, true);
    await apply("theirs", { foreign: "1" }, false);
    await expect(apply("theirs", { foreign: "1", shared: "theirs" }, false)).rejects.toThrow(ConflictError);
    expect((await apply("theirs", { foreign: "1", shared: "theirs" }, true)).data).toMatchObject({ shared: "theirs" });
    const back = await apply("ours", { shared: "ours" }, true);
    expect(back.data).toEqual({ shared: "ours", foreign: "1" });
  });

  test("server-side apply stores text with control characters, and replaces half of a surrogate pair", async () => {
    const text = "a\u0000\u001b\u007f\u0085\u009b \u2028 \u2029\ufeff\ufffe\uffff🚀\\ud800z";
    const data = { text, truncated: "🚀".slice(0, 1) };
    const stored = await client.apply<ConfigMap>(configMap("text"), body("text", data), { fieldManager, force: true });
    expect(stored.data).toEqual({ text, truncated: "\ufffd" });
  });

  test("an apply with a UID that differs from the live object's fails with Conflict", async () => {
    await client.create(configMap("f"), body("f", {}), { fieldManager });
    const other = { ...body("f", {}), metadata: { name: "f", namespace, uid: "00000000-0000-0000-0000-000000000000" } };
    await expect(client.apply(configMap("f"), other, { fieldManager, force: true })).rejects.toThrow(ConflictError);
    await client.delete(configMap("f"));
    await expect(client.apply(configMap("f"), other, { fieldManager, force: true })).rejects.toThrow(ConflictError);
  });

  test("a schema violation fails with Invalid and names the field", async () => {
    const bad = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "Not Valid", namespace }, data: {} };
    const error = await client.create(configMap("x"), bad, { fieldManager }).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(InvalidError);
    expect((error as InvalidError).details?.causes?.[0]?.field).toBe("metadata.name");
    expect(isWriteRejection(error)).toBe(true);
  });

  test("a create or JSON patch that an admission policy denies is a rejection with the policy's message", async () => {
    await client.create(configMap("held"), body("held", {}), { fieldManager });
    await server.kubectl(["create", "-f", "-"], JSON.stringify(policy));
    await server.kubectl(["create", "-f", "-"], JSON.stringify(binding));
    const operations = [{ op: "add" as const, path: "/data", value: { refuse: "me" } }];
    const patch = () => client.jsonPatch(configMap("held"), operations, { fieldManager });
    const denied = async (write: () => Promise<unknown>) => {
      const error = await write().catch((caught: unknown) => caught);
      return isWriteRejection(error) && error.serverMessage.includes("not these data");
    };
    // The API server takes a few seconds to enforce a new policy.
    await expect.poll(() => denied(patch), { timeout: 60_000 }).toBe(true);
    expect(await denied(() => client.create(configMap("g"), body("g", { refuse: "me" }), { fieldManager }))).toBe(true);
    await server.kubectl(["delete", "validatingadmissionpolicybinding,validatingadmissionpolicy", "no-such-data"]);
  });

  test("every verb fails with Forbidden without the permission", async () => {
    const config = loadKubeConfig(await server.kubeconfigFor("nobody"));
    const unauthorizedClient = createKubeClient({ config, userAgent: "test" });
    await expect(unauthorizedClient.get(configMap("a"))).rejects.toThrow(ForbiddenError);
    await expect(unauthorizedClient.list(resources.configMaps)).rejects.toThrow(ForbiddenError);
    await expect(unauthorizedClient.create(configMap("g"), body("g", {}), { fieldManager })).rejects.toThrow(
      ForbiddenError,
    );
    await expect(unauthorizedClient.delete(configMap("g"))).rejects.toThrow(ForbiddenError);
  });

  test("lists by page and by label", async () => {
    for (const name of ["p1", "p2", "p3"]) {
      const labelled = { ...body(name, {}), metadata: { name, namespace, labels: { page: "yes" } } };
      await client.create(configMap(name), labelled, { fieldManager });
    }
    const query = { namespace, labelSelector: "page=yes", limit: 2 };
    const first = await client.list<ConfigMap>(resources.configMaps, query);
    const next = await client.list<ConfigMap>(resources.configMaps, { ...query, continue: first.metadata.continue });
    expect([...first.items, ...next.items].map((item) => item.metadata.name)).toEqual(["p1", "p2", "p3"]);
  });

  test("a watch reports changes and deletions, but not objects with other labels", async () => {
    const { metadata } = await client.list(resources.configMaps, { namespace });
    const query = {
      namespace,
      labelSelector: "watched=yes",
      resourceVersion: metadata.resourceVersion ?? "",
      timeoutSeconds: 20,
    };
    const seen: string[] = [];
    const abort = new AbortController();
    const watching = (async () => {
      const options = { signal: abort.signal, silenceMillis: 60_000 };
      for await (const event of client.stream<ConfigMap>(resources.configMaps, query, options)) {
        if (event.type === "BOOKMARK") continue;
        seen.push(`${event.type} ${event.object.metadata.name}`);
        if (event.type === "DELETED") return;
      }
    })();
    const labelled = { ...body("w", {}), metadata: { name: "w", namespace, labels: { watched: "yes" } } };
    await client.create(configMap("unwatched"), body("unwatched", {}), { fieldManager });
    await client.create(configMap("w"), labelled, { fieldManager });
    await client.apply(configMap("w"), { ...labelled, data: { k: "1" } }, { fieldManager, force: true });
    await client.delete(configMap("w"));
    await watching;
    expect(seen).toEqual(["ADDED w", "MODIFIED w", "DELETED w"]);
  });

  test("a watch from an expired resourceVersion fails with Gone", async () => {
    // The watch cache of a restarted API server begins at the newest resourceVersion.
    await server.restartApiServer();
    const query = { namespace, resourceVersion: "1", timeoutSeconds: 20 };
    const stream = client.stream<{ code?: number }>(resources.configMaps, query, { silenceMillis: 60_000 });
    const outcome = await first(stream).catch((error: unknown) => error);
    // Newer servers respond with status 410. Older servers send the error as the first watch event.
    if (outcome instanceof Error) expect(outcome).toBeInstanceOf(GoneError);
    else expect(outcome).toMatchObject({ type: "ERROR", object: { code: 410 } });
  });
});

async function first<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new Error("ended without an item");
}
