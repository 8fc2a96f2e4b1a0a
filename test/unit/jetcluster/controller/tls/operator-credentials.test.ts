import type { V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import type { ClientTls } from "../../../../../src/engine/open-connection.ts";
import {
  createOperatorCredentials,
  hasOperatorCertificate,
} from "../../../../../src/jetcluster/controller/tls/operator-credentials.ts";

test("a member whose pod is gone is dialed with its cluster's certificate, until another pod has its address", () => {
  const pods: V1Pod[] = [];
  const credentials = createOperatorCredentials({ byIndex: () => pods as never });
  const cluster = { key: "shop/orders", lifetime: new AbortController().signal };
  const tls = { servername: "orders.shop.svc" } as ClientTls;
  expect(hasOperatorCertificate(cluster.key)).toBe(false);
  credentials.set(cluster, tls);
  credentials.expectMembers(cluster, ["10.0.0.1"]);
  expect(hasOperatorCertificate(cluster.key)).toBe(true);
  expect(credentials.lookUp({ host: "10.0.0.1", port: 5701 })).toBe(tls);
  expect(credentials.lookUp({ host: "10.0.0.2", port: 5701 })).toBeUndefined();
  pods.push({ metadata: { name: "plain-0" } });
  expect(credentials.lookUp({ host: "10.0.0.1", port: 5701 })).toBeUndefined();
});
