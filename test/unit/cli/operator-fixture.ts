import { filterByKind, readManifests } from "../chart/manifests.ts";

const [deployment] = filterByKind(readManifests("install"), "Deployment");
const metadata = { ...deployment!.metadata, namespace: deployment!.metadata.namespace ?? "", resourceVersion: "1" };

/** The Deployment that the chart renders by default. */
export const operatorDeployment = { ...deployment, metadata };

export const leaseRenewedAt = (time: number) => ({
  metadata,
  spec: { leaseDurationSeconds: 15, renewTime: new Date(time).toISOString() },
});

export const podUnreadySince = (time: number) => ({
  metadata: {
    name: "orders-1",
    namespace: "shop",
    resourceVersion: "1",
    labels: { "jet-operator.io/cluster": "orders" },
  },
  spec: { containers: [] },
  status: { conditions: [{ type: "Ready", status: "False", lastTransitionTime: new Date(time).toISOString() }] },
});
