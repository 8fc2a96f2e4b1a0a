import type { KubeClient } from "../../../src/kube/client/client.ts";
import { ApiError } from "../../../src/kube/errors.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { ApiServer } from "../../sim/model/api-server.ts";
import { createSimClient } from "../../sim/model/client.ts";
import { Timeline } from "../../sim/model/timeline.ts";

type ConfigMap = KubeObject & { readonly data?: object };

const dryRunOptions = { fieldManager: "test", dryRun: "All" } as const;

/** Sends several dry-run writes, and returns the response to each and the stored state afterward. */
export async function runDryRunWrites(client: KubeClient): Promise<unknown> {
  const ref = { resource: resources.configMaps, namespace: "default", name: "tried" };
  const desired = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "tried" }, data: { k: "1" } };
  const before = await client.create<ConfigMap>(ref, desired, { fieldManager: "test" });
  const summarize = (response: Promise<ConfigMap>) =>
    response.then(
      ({ metadata, data }) => ({ data, isNew: metadata.resourceVersion !== before.metadata.resourceVersion }),
      (error: unknown) => (error instanceof ApiError ? error.status : error),
    );
  const patch = (seen: string) =>
    client.jsonPatch<ConfigMap>(
      ref,
      [
        { op: "test", path: "/data/k", value: seen },
        { op: "replace", path: "/data/k", value: "changed" },
      ],
      dryRunOptions,
    );
  const other = { ...ref, name: "other" };
  return {
    patched: await summarize(patch("1")),
    patchedOther: await summarize(patch("other")),
    createdAgain: await summarize(client.create<ConfigMap>(ref, desired, dryRunOptions)),
    created: await summarize(
      client.create<ConfigMap>(other, { ...desired, metadata: { name: "other" } }, dryRunOptions),
    ),
    left: await summarize(client.get<ConfigMap>(ref)),
    leftOther: await summarize(client.get<ConfigMap>(other)),
  };
}

/** Sends the same dry-run writes to the simulated API server. */
export async function runDryRunWritesInSimulation(): Promise<unknown> {
  const timeline = new Timeline(0);
  const parts = { fateOf: () => "ok" as const, latency: () => 1, onWrite: () => undefined, alive: () => true };
  const client = createSimClient(new ApiServer(timeline), timeline, { author: "operator-1", ...parts });
  let responses: unknown;
  timeline.beside(
    runDryRunWrites(client).then((all) => {
      responses = all;
    }),
  );
  await timeline.advance(60_000);
  return responses;
}
