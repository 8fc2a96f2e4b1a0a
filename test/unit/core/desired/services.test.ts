import { describe, expect, test } from "vitest";
import { podTemplate } from "../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import {
  clientService,
  headlessService,
  withLiveIpFamilies,
} from "../../../../src/jetcluster/core/desired/services.ts";
import { selects } from "../../../cluster/selectors.ts";
import { desiredContext } from "./desired-fixture.ts";

const selected = (selector: Record<string, string> | undefined, labels: Record<string, string> | undefined) =>
  selects({ matchLabels: selector ?? {} }, labels ?? {});

describe("the client Service", () => {
  test("selects the members of this cluster, and only them, while the gate is open", () => {
    const context = desiredContext();
    const selector = clientService(context).spec?.selector;
    expect(selector).toEqual({ "jet-operator.io/cluster": "orders" });
    expect(selected(selector, podTemplate(context).metadata?.labels)).toBe(true);
  });

  test("selects nobody while the gate is closed, whatever labels a person gives the pods", () => {
    const labels = { "jet-operator.io/gate": "closed", team: "data" };
    const context = desiredContext({ clientAccess: "closed", spec: { podMetadata: { labels } } });
    const selector = clientService(context).spec?.selector;
    // An empty or absent selector would leave the endpoints as they were.
    expect(Object.keys(selector ?? {}).length).toBeGreaterThan(1);
    expect(selected(selector, podTemplate(context).metadata?.labels)).toBe(false);
  });

  test.each(["ClusterIP", "NodePort", "LoadBalancer"] as const)("is of type %s when the spec says so", (type) => {
    const { spec, metadata } = clientService(desiredContext({ spec: { service: { type, annotations: { lb: "x" } } } }));
    expect(spec?.type).toBe(type);
    expect(metadata?.annotations).toMatchObject({ lb: "x" });
  });

  test("differs when an annotation was taken out, which a write of what is left would not show", () => {
    const mark = (annotations: Record<string, string>) =>
      clientService(desiredContext({ spec: { service: { annotations } } })).metadata?.annotations?.[
        "jet-operator.io/given-annotations"
      ];
    expect(mark({})).toMatch(/^[0-9a-f]+$/);
    expect(mark({ lb: "x" })).not.toBe(mark({}));
    expect(mark({ lb: "x" })).toBe(mark({ lb: "x" }));
  });

  test("does not send clients to members that are not ready", () => {
    expect(clientService(desiredContext()).spec?.publishNotReadyAddresses).toBeUndefined();
  });

  test("leads to the member port by its name", () => {
    expect(clientService(desiredContext()).spec?.ports).toEqual([
      { name: "member", port: 5701, protocol: "TCP", appProtocol: "tcp", targetPort: "member" },
    ]);
  });
});

describe("both Services", () => {
  const both = (options: string[] = []) => {
    const context = desiredContext({ spec: { jvm: { options } } });
    return [clientService(context), headlessService(context)];
  };

  test("tell a mesh that the member port is no HTTP", () => {
    for (const { spec } of both()) expect(spec?.ports?.map(({ appProtocol }) => appProtocol)).toEqual(["tcp"]);
  });

  test("ask for IPv4, which members speak, unless the JVM is told otherwise", () => {
    for (const { spec } of both()) expect(spec?.ipFamilies).toEqual(["IPv4"]);
    for (const { spec } of both(["-Djava.net.preferIPv4Stack=false"])) expect(spec).not.toHaveProperty("ipFamilies");
  });

  test.each([
    [["IPv4"], { ipFamilies: ["IPv4"] }],
    [["IPv6", "IPv4"], { ipFamilies: ["IPv6", "IPv4"] }],
    [undefined, { ipFamilies: ["IPv4"] }],
  ])("that are there with %s are asked for nothing that cannot change", (ipFamilies, wanted) => {
    for (const service of both()) {
      expect(withLiveIpFamilies({ ...(ipFamilies && { ipFamilies }) }, service).spec).toMatchObject(wanted);
    }
  });

  test("that are there with IPv6 alone get IPv4, beside it where they have an address", () => {
    const [client, headless] = both().map((service) => withLiveIpFamilies({ ipFamilies: ["IPv6"] }, service).spec);
    expect(client).toMatchObject({ ipFamilyPolicy: "PreferDualStack" });
    expect(client).not.toHaveProperty("ipFamilies");
    expect(headless?.ipFamilies).toEqual(["IPv4"]);
  });
});

describe("the headless Service", () => {
  test.each(["open", "closed"] as const)(
    "names also members that are not ready, while access for clients is %s",
    (clientAccess) => {
      const { metadata, spec } = headlessService(desiredContext({ clientAccess }));
      expect(metadata?.name).toBe("orders-members");
      expect(spec).toMatchObject({
        clusterIP: "None",
        publishNotReadyAddresses: true,
        selector: { "jet-operator.io/cluster": "orders" },
      });
    },
  );
});
