import { describe, expect, test } from "vitest";
import { readManifests } from "../chart/manifests.ts";
import { allowedSources, clients, installation } from "./installation.ts";

const rendered = readManifests("install");
const members = ["member", "operator"];
const allParties = Object.keys(installation(rendered, {}).parties);

describe("with the policies of the chart and of a cluster", () => {
  const open = installation(rendered, { spec: { network: { clients } } });
  const closed = installation(rendered, { spec: { network: { clients } }, clientAccess: "closed" });
  const undeclared = installation(rendered, {});
  const otherPort = installation(rendered, { spec: { monitoring: { engineMetricsPort: 9404 } } });

  test.each([
    ["an open cluster's members", open, "member", 5701, [...members, "client"]],
    ["a closed cluster's members", closed, "member", 5701, members],
    ["members without declared clients", undeclared, "member", 5701, members],
    ["the metrics of members", open, "member", 8080, ["prometheus"]],
    ["the metrics of a closed cluster's members", closed, "member", 8080, ["prometheus"]],
    ["the metrics of members on another port", otherPort, "member", 9404, ["prometheus"]],
    ["the port where members' metrics were by default", otherPort, "member", 8080, []],
    ["any other port of a member", open, "member", 5702, []],
    ["the metrics of the operator", open, "operator", 8080, ["prometheus"]],
    ["the probes of the operator, which only the kubelet needs", open, "operator", 8081, []],
  ])("%s: only the intended sources can connect", (_, setup, target, port, expected) => {
    expect(allowedSources(setup, target, port)).toEqual(expected);
  });

  test("policy None opens the members to all sources, but still restricts the operator", () => {
    const none = installation(rendered, { spec: { network: { policy: "None" } } });
    expect(allowedSources(none, "member", 5701)).toEqual(allParties);
    expect(allowedSources(none, "operator", 8080)).toEqual(["prometheus"]);
  });
});

describe("for a cluster that is saved to an archive", () => {
  const losslessRestart = { mode: "Archive" as const, archive: { storage: { size: "1Gi" } } };
  const archived = installation(rendered, { spec: { losslessRestart, network: { clients } }, clientAccess: "closed" });

  test.each([
    ["the archive pod can reach the members", "member", 5701, [...members, "archive pod"]],
    ["only the operator can query its progress", "archive pod", 8081, ["operator"]],
    ["no other port of its pod is reachable", "archive pod", 8080, []],
  ])("%s", (_, target, port, expected) => {
    expect(allowedSources(archived, target, port)).toEqual(expected);
  });

  test("the archive pod can still reach the members when the cluster was stopped with an archive and the mode is now Disabled", () => {
    const disabled = { spec: { losslessRestart: { mode: "Disabled" as const } }, clientAccess: "closed" as const };
    const restoring = installation(rendered, { ...disabled, worksOnArchive: true });
    expect(allowedSources(restoring, "member", 5701)).toEqual([...members, "archive pod"]);
    expect(allowedSources(restoring, "archive pod", 8081)).toEqual(["operator"]);
    expect(allowedSources(installation(rendered, disabled), "member", 5701)).toEqual(members);
  });
});

test("clients can be selected by namespace, without admitting any other pod", () => {
  const spec = {
    network: {
      clients: [
        {
          namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "bank" } },
          podSelector: { matchLabels: { role: "client" } },
        },
      ],
    },
  };
  expect(allowedSources(installation(rendered, { spec }), "member", 5701)).toEqual([...members, "client elsewhere"]);
});

test("clients outside the cluster are selected by address", () => {
  const admitted = (cidr: string, except: string[]) =>
    allowedSources(
      installation(rendered, { spec: { network: { clients: [{ ipBlock: { cidr, except } }] } } }),
      "member",
      5701,
    );
  expect(admitted("192.0.2.0/24", ["192.0.2.128/25"])).toEqual([...members, "outside"]);
  expect(admitted("192.0.2.0/24", ["192.0.2.0/25"])).toEqual(members);
});
