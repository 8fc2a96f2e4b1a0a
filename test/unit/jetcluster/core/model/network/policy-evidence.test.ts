import { expect, test } from "vitest";
import {
  type LivePolicy,
  mayAdmitOperator,
} from "../../../../../../src/jetcluster/core/model/network/policy-evidence.ts";

type Rule = NonNullable<NonNullable<LivePolicy["spec"]>["ingress"]>[number];

const operator = { namespace: "operators", podLabels: { "app.kubernetes.io/name": "jet-operator" } };
const pod = { metadata: { namespace: "shop", labels: { "jet-operator.io/cluster": "orders" } } };
const target = { pod, port: 8080 };
const allowing = (rule: Rule, podSelector = {}): LivePolicy[] => [{ spec: { podSelector, ingress: [rule] } }];
const inNamespace = (name: string) => ({ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } });
const prometheus = { namespaceSelector: {}, podSelector: { matchLabels: { "app.kubernetes.io/name": "prometheus" } } };

test.each<[string, Rule]>([
  ["everything", {}],
  ["every namespace", { from: [{ namespaceSelector: {} }] }],
  ["the operator's namespace", { from: [inNamespace("operators")] }],
  ["namespaces with an unknown label", { from: [{ namespaceSelector: { matchLabels: { team: "platform" } } }] }],
  ["an address range", { from: [{ ipBlock: { cidr: "10.0.0.0/8" } }] }],
  ["the port by name", { ports: [{ port: "metrics" }] }],
  ["a range of ports", { ports: [{ port: 5701, endPort: 9000 }] }],
  ["the port of Linkerd's proxy", { ports: [{ port: 4143 }], from: [inNamespace("operators")] }],
])("a policy that admits %s explains an answer", (_, rule) => {
  expect(mayAdmitOperator(allowing(rule), target, operator)).toBe(true);
});

test.each<[string, Rule]>([
  ["the members' namespace", { from: [{ podSelector: {} }] }],
  ["another namespace", { from: [inNamespace("ingress")] }],
  ["Prometheus", { ports: [{ port: 8080 }], from: [prometheus] }],
  ["everyone to the members' port", { ports: [{ port: 5701 }, { port: 15_008 }] }],
])("a policy that admits %s explains no answer", (_, rule) => {
  expect(mayAdmitOperator(allowing(rule), target, operator)).toBe(false);
});

test("the members' namespace includes an operator that runs there", () => {
  const policies = allowing({ from: [{ podSelector: {} }] });
  expect(mayAdmitOperator(policies, target, { ...operator, namespace: "shop" })).toBe(true);
});

test("policies of other pods, and those that only deny, explain no answer", () => {
  const policies = [...allowing({}, { matchLabels: { app: "web" } }), { spec: { podSelector: {} } }];
  expect(mayAdmitOperator(policies, target, operator)).toBe(false);
});

test("the tunnel of an ambient mesh explains an answer", () => {
  const meshed = { metadata: { ...pod.metadata, annotations: { "ambient.istio.io/redirection": "enabled" } } };
  expect(mayAdmitOperator([], { ...target, pod: meshed }, operator)).toBe(true);
});
