import { describe, expect, test } from "vitest";
import { port } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "../../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import {
  archivePolicy,
  type NetworkPolicy,
  networkPolicy,
} from "../../../../../src/jetcluster/core/desired/network-policy.ts";
import { type LabelSelector, type Labels, selects } from "../../../../cluster/selectors.ts";
import { childObjects, desiredContext } from "./desired-fixture.ts";

interface Pod {
  readonly namespace: string;
  readonly labels: Labels;
}

const namespaceLabels: Record<string, Labels> = {
  shop: { "kubernetes.io/metadata.name": "shop", team: "shop" },
  "jet-system": { "kubernetes.io/metadata.name": "jet-system" },
  monitoring: { "kubernetes.io/metadata.name": "monitoring" },
  apps: { "kubernetes.io/metadata.name": "apps", team: "shop" },
};

const pods = {
  member: { namespace: "shop", labels: { "jet-operator.io/cluster": "orders" } },
  "member of a namesake elsewhere": { namespace: "apps", labels: { "jet-operator.io/cluster": "orders" } },
  "member of another cluster": { namespace: "shop", labels: { "jet-operator.io/cluster": "invoices" } },
  operator: { namespace: "jet-system", labels: { "app.kubernetes.io/name": "jet-operator" } },
  "operator's look-alike elsewhere": { namespace: "apps", labels: { "app.kubernetes.io/name": "jet-operator" } },
  "neighbour of the operator": { namespace: "jet-system", labels: { "app.kubernetes.io/name": "other" } },
  "client declared by label": { namespace: "shop", labels: { role: "client" } },
  "its look-alike elsewhere": { namespace: "monitoring", labels: { role: "client" } },
  "client declared by namespace": { namespace: "apps", labels: { app: "reports" } },
  prometheus: { namespace: "monitoring", labels: { "app.kubernetes.io/name": "prometheus" } },
  "JetJob helper": { namespace: "shop", labels: { "jet-operator.io/job-helper-of": "orders" } },
  "JetJob helper elsewhere": { namespace: "apps", labels: { "jet-operator.io/job-helper-of": "orders" } },
  "JetJob helper of another cluster": { namespace: "shop", labels: { "jet-operator.io/job-helper-of": "invoices" } },
  stranger: { namespace: "shop", labels: { app: "web" } },
} satisfies Record<string, Pod>;

type Name = keyof typeof pods;
const always: readonly Name[] = ["member", "operator"];
const declared: readonly Name[] = ["client declared by label", "client declared by namespace"];

const clients = [
  { podSelector: { matchLabels: { role: "client" } } },
  { namespaceSelector: { matchLabels: { team: "shop" } }, podSelector: { matchLabels: { app: "reports" } } },
];

function admits({ metadata, spec }: NetworkPolicy, pod: Pod, port: number): boolean {
  const matches = (selector: object | undefined, labels: Labels | undefined) =>
    selector === undefined || selects(selector as LabelSelector, labels);
  return spec.ingress.some(
    ({ from, ports }) =>
      ports.some((allowed) => allowed.port === port && allowed.protocol === "TCP") &&
      from.some(({ podSelector, namespaceSelector }) => {
        const inNamespace = namespaceSelector
          ? matches(namespaceSelector, namespaceLabels[pod.namespace])
          : pod.namespace === metadata?.namespace;
        return inNamespace && matches(podSelector, pod.labels);
      }),
  );
}

function admitted(context: DesiredContext, port: number, policy = networkPolicy(context)): string[] {
  return Object.entries(pods)
    .filter(([, pod]) => admits(policy, pod, port))
    .map(([name]) => name)
    .sort();
}

describe("the NetworkPolicy", () => {
  const open = desiredContext({ spec: { network: { clients } } });
  const closed = desiredContext({ spec: { network: { clients } }, clientAccess: "closed" });

  test("admits members, the operator and declared clients to the member port while client access is open", () => {
    expect(admitted(open, 5701)).toEqual([...always, ...declared].sort());
  });

  test("admits only members and the operator while client access is closed", () => {
    expect(admitted(closed, 5701)).toEqual([...always].sort());
  });

  test.each([["open", open] as const, ["closed", closed] as const])(
    "admits only Prometheus, from any namespace, to the metrics port while client access is %s",
    (_, context) => expect(admitted(context, 8080)).toEqual(["prometheus"]),
  );

  test("admits the helpers of this cluster's JetJobs like clients, if the cluster allows JetJobs", () => {
    const spec = { jobs: { allowJetJobs: true } };
    expect(admitted(desiredContext({ spec }), 5701)).toEqual([...always, "JetJob helper"].sort());
    expect(admitted(desiredContext({ spec, clientAccess: "closed" }), 5701)).toEqual([...always].sort());
  });

  test("is the only child that allowing JetJobs changes, so no member restarts", () => {
    const others = (context: DesiredContext) => childObjects(context).filter(({ kind }) => kind !== "NetworkPolicy");
    expect(others(desiredContext({ spec: { jobs: { allowJetJobs: true } } }))).toEqual(others(desiredContext()));
  });

  test("follows the metrics port of the spec", () => {
    const context = desiredContext({ spec: { monitoring: { engineMetricsPort: 9404 } } });
    expect(admitted(context, 9404)).toEqual(["prometheus"]);
    expect(admitted(context, 8080)).toEqual([]);
  });

  test("admits only the pings of members", () => expect(admitted(open, port.ping)).toEqual(["member"]));

  test.each([22, 5702, 8443])("admits no traffic to port %i", (port) => expect(admitted(open, port)).toEqual([]));

  test("selects the members of this cluster and does not restrict egress", () => {
    const { podSelector, policyTypes } = networkPolicy(open).spec;
    expect(podSelector).toEqual({ matchLabels: { "jet-operator.io/cluster": "orders" } });
    expect(policyTypes).toEqual(["Ingress"]);
  });

  test("does not treat a client entry without selectors, which the schema rejects, as allowing all pods", () => {
    const context = desiredContext({ spec: { network: { clients: [{}] } } });
    expect(admitted(context, 5701)).toEqual([...always].sort());
  });

  test("of the archive pod admits only the operator, which polls the progress", () => {
    const policy = archivePolicy(open);
    expect(policy.spec.podSelector).toEqual({ matchLabels: { "jet-operator.io/archive-of": "orders" } });
    expect(admitted(open, port.archiveHealth, policy)).toEqual(["operator"]);
    expect(admitted(open, port.member, policy)).toEqual([]);
  });

  test('serializes its rules as "from", the field name that the API server reads', () => {
    const raw = JSON.stringify(networkPolicy(open));
    expect(raw).toContain('"from":[');
    expect(raw).not.toContain("_from");
  });
});
