/** Finds out from outside whether the installed operators work. What the user may not read is no evidence. */

import type { V1Deployment } from "@kubernetes/client-node";
import type { KubeClient } from "../client/client.ts";
import { resources } from "../resource-types.ts";
import type { Lease } from "./lease.ts";

export const operatorSelector = "app.kubernetes.io/part-of=jet-operator";

interface Outage {
  readonly observed: string;
  readonly since: string;
}

export interface InstalledOperator {
  readonly deployment: V1Deployment;
  readonly outage: Outage | undefined;
}

interface Reader {
  readonly client: KubeClient;
  /** The namespace that is searched if not all may be listed. */
  readonly namespace: string;
  pause(millis: number): Promise<void>;
}

export async function findOperators(reader: Reader, now: number): Promise<InstalledOperator[]> {
  const list = (namespace?: string) =>
    reader.client.list<V1Deployment>(resources.deployments, {
      namespace,
      labelSelector: operatorSelector,
      resourceVersion: "0",
    });
  const found = await list().catch(() => list(reader.namespace).catch(() => undefined));
  const deployments = (found?.items ?? []).filter((each) => flag(each, "leader-election-name") !== undefined);
  return Promise.all(
    deployments.map(async (deployment) => ({ deployment, outage: await findOutage(reader, deployment, now) })),
  );
}

/** Returns the operator that watches the namespace. One that works is preferred to a leftover. */
export function operatorOf(operators: readonly InstalledOperator[], namespace: string): InstalledOperator | undefined {
  const watching = operators.filter(({ deployment }) =>
    (flag(deployment, "watch-namespaces") || namespace).split(",").includes(namespace),
  );
  return watching.find(({ outage }) => !outage) ?? watching[0];
}

function flag({ spec }: V1Deployment, name: string): string | undefined {
  const args = spec?.template.spec?.containers.flatMap((container) => container.args ?? []);
  return args?.find((each) => each.startsWith(`--${name}=`))?.slice(name.length + 3);
}

async function findOutage(
  { client, pause }: Reader,
  deployment: V1Deployment,
  now: number,
): Promise<Outage | undefined> {
  const namespace = flag(deployment, "leader-election-namespace") || deployment.metadata?.namespace;
  const name = flag(deployment, "leader-election-name") ?? "";
  const read = () => client.get<Lease>({ resource: resources.leases, namespace, name }).catch(() => undefined);
  const { renewTime, leaseDurationSeconds = 0 } = (await read())?.spec ?? {};
  if (renewTime === undefined) return withoutReadyPod(deployment);
  // A released Lease lasts a second, which is less than a normal handover takes.
  const leaseMillis = Math.max(15, leaseDurationSeconds) * 1_000;
  if (now - Date.parse(renewTime) <= leaseMillis) return undefined;
  // The user's clock may be ahead.
  await pause(leaseMillis / 3);
  if ((await read())?.spec?.renewTime !== renewTime) return undefined;
  return { observed: `no operator renews the Lease ${namespace}/${name}`, since: renewTime };
}

/** Kubernetes' `view` role does not include Leases. */
function withoutReadyPod({ metadata, status }: V1Deployment): Outage | undefined {
  const since = status?.conditions?.find(({ type }) => type === "Available")?.lastTransitionTime;
  if (status?.readyReplicas || since === undefined) return undefined;
  return { observed: `the operator ${metadata?.namespace}/${metadata?.name} has no ready pod`, since: String(since) };
}
