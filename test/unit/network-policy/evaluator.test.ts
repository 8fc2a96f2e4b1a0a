import { describe, expect, test } from "vitest";
import type { NetworkPolicy, Pod } from "../../cluster/network-policy-rules.ts";
import { canConnect } from "./evaluator.ts";

const pod = (namespace: string, app: string, address: string): { pod: Pod } => ({
  pod: {
    metadata: { name: app, namespace, uid: app, resourceVersion: "1", labels: { app } },
    spec: { containers: [{ name: app, ports: [{ name: "web", containerPort: 8080 }] }] },
    status: { phase: "Running", podIP: address },
  },
});

const server = pod("a", "server", "10.1.0.1");
const client = pod("a", "client", "10.1.0.2");
const elsewhere = pod("b", "client", "10.1.0.3");
const outside = { address: "192.0.2.1" };
const namespaces = { a: {}, b: { team: "b" } };

const policy = (spec: NetworkPolicy["spec"]): NetworkPolicy => ({
  metadata: { name: "p", namespace: "a", uid: "p", resourceVersion: "1" },
  spec,
});

const selectServer = { podSelector: { matchLabels: { app: "server" } } };

/** Returns which of the parties `client`, `elsewhere` and `outside` can connect to port 8080 of the server. */
function allowedSources(...policies: NetworkPolicy[]): string[] {
  const parties = { client, elsewhere, outside };
  return Object.entries(parties)
    .filter(([, party]) => canConnect({ policies, namespaces }, party, server, 8080))
    .map(([name]) => name);
}

describe("which sources can connect to a pod, according to the API reference", () => {
  test.each<[string, NetworkPolicy[], string[]]>([
    ["without a policy: all peers", [], ["client", "elsewhere", "outside"]],
    ["selected without rules: no peer", [policy(selectServer)], []],
    [
      "not selected: all peers",
      [policy({ podSelector: { matchLabels: { app: "x" } } })],
      ["client", "elsewhere", "outside"],
    ],
    ["selected by an empty selector: no peer", [policy({})], []],
    ["an empty rule: all peers", [policy({ ...selectServer, ingress: [{}] })], ["client", "elsewhere", "outside"]],
    [
      "an empty list of peers: all peers",
      [policy({ ...selectServer, ingress: [{ from: [] }] })],
      ["client", "elsewhere", "outside"],
    ],
    [
      "an empty pod selector: the policy's namespace",
      [policy({ ...selectServer, ingress: [{ from: [{ podSelector: {} }] }] })],
      ["client"],
    ],
    [
      "an empty namespace selector: all pods, no address",
      [policy({ ...selectServer, ingress: [{ from: [{ namespaceSelector: {} }] }] })],
      ["client", "elsewhere"],
    ],
    [
      "both selectors in one peer: both must match",
      [
        policy({
          ...selectServer,
          ingress: [
            {
              from: [
                { namespaceSelector: { matchLabels: { team: "b" } }, podSelector: { matchLabels: { app: "client" } } },
              ],
            },
          ],
        }),
      ],
      ["elsewhere"],
    ],
    [
      "an address block without a part of it",
      [policy({ ...selectServer, ingress: [{ from: [{ ipBlock: { cidr: "0.0.0.0/0", except: ["10.1.0.2/32"] } }] }] })],
      ["elsewhere", "outside"],
    ],
    [
      "a named port",
      [policy({ ...selectServer, ingress: [{ ports: [{ port: "web" }] }] })],
      ["client", "elsewhere", "outside"],
    ],
    ["a name that no container has", [policy({ ...selectServer, ingress: [{ ports: [{ port: "api" }] }] })], []],
    ["another port", [policy({ ...selectServer, ingress: [{ ports: [{ port: 8081 }] }] })], []],
    [
      "a range",
      [policy({ ...selectServer, ingress: [{ ports: [{ port: 8000, endPort: 8090 }] }] })],
      ["client", "elsewhere", "outside"],
    ],
    ["the port over UDP", [policy({ ...selectServer, ingress: [{ ports: [{ port: 8080, protocol: "UDP" }] }] })], []],
    [
      "two policies add up",
      [policy(selectServer), policy({ ...selectServer, ingress: [{ from: [{ podSelector: {} }] }] })],
      ["client"],
    ],
    [
      "a policy for egress only: all peers",
      [policy({ ...selectServer, policyTypes: ["Egress"] })],
      ["client", "elsewhere", "outside"],
    ],
    [
      "the source must be let out, too",
      [policy({ podSelector: { matchLabels: { app: "client" } }, policyTypes: ["Egress"], egress: [] })],
      ["elsewhere", "outside"],
    ],
  ])("%s", (_, policies, names) => {
    expect(allowedSources(...policies)).toEqual(names);
  });
});
