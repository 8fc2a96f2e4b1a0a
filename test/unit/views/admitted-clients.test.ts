import { expect, test } from "vitest";
import { describeAdmittedClients } from "../../../src/views/admitted-clients.ts";
import { cluster } from "../cli/cluster-fixture.ts";

const matchExpressions = [{ key: "team", operator: "In", values: ["a", "b"] }];

test.each<[object, string]>([
  [{ podSelector: {} }, "all pods in this namespace"],
  [{ podSelector: { matchLabels: { app: "shop" } }, namespaceSelector: {} }, "pods with app=shop in all namespaces"],
  [{ namespaceSelector: { matchExpressions } }, "all pods in namespaces with team In (a, b)"],
  [{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.1.0.0/16"] } }, "10.0.0.0/8 except 10.1.0.0/16"],
])("the client %j is named, and gets no command that would replace it", (client, text) => {
  const orders = cluster("orders", {}, { network: { clients: [client] } });
  expect(describeAdmittedClients(orders)).toEqual({ text: expect.stringContaining(`: ${text}`) });
});

test("nothing is said without a NetworkPolicy", () => {
  expect(describeAdmittedClients(cluster("orders", {}, { network: { policy: "None" } }))).toBeUndefined();
});

test("with TLS, the timeouts are stated only for a network that enforces policies", () => {
  const plain = cluster("orders", {});
  const withTls = cluster("orders", { tls: { stage: "Required" } });
  expect(describeAdmittedClients(plain)?.text).not.toContain("enforces policies");
  expect(describeAdmittedClients(withTls)?.text).toContain("if the network enforces policies");
});
