import { describe, expect, test } from "vitest";
import { podTemplate } from "../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import {
  clientService,
  headlessService,
  withLiveIpFamilies,
} from "../../../../../src/jetcluster/core/desired/services.ts";
import { selects } from "../../../../cluster/selectors.ts";
import { desiredContext } from "./desired-fixture.ts";

const selected = (selector: Record<string, string> | undefined, labels: Record<string, string> | undefined) =>
  selects({ matchLabels: selector ?? {} }, labels ?? {});

describe("the client Service", () => {
  test("selects only the members of this cluster while client access is open", () => {
    const context = desiredContext();
    const selector = clientService(context).spec?.selector;
    expect(selector).toEqual({ "jet-operator.io/cluster": "orders" });
    expect(selected(selector, podTemplate(context).metadata?.labels)).toBe(true);
  });

  test("selects no pod while client access is closed, whatever labels the user gives the pods", () => {
    const labels = { "jet-operator.io/gate": "closed", team: "data" };
    const context = desiredContext({ clientAccess: "closed", spec: { podMetadata: { labels } } });
    const selector = clientService(context).spec?.selector;
    // An empty or absent selector would leave the endpoints as they were.
    expect(Object.keys(selector ?? {}).length).toBeGreaterThan(1);
    expect(selected(selector, podTemplate(context).metadata?.labels)).toBe(false);
  });

  test.each(["ClusterIP", "NodePort", "LoadBalancer"] as const)("has the type %s if the spec sets it", (type) => {
    const { spec, metadata } = clientService(desiredContext({ spec: { service: { type, annotations: { lb: "x" } } } }));
    expect(spec?.type).toBe(type);
    expect(metadata?.annotations).toMatchObject({ lb: "x" });
  });

  test("changes when an annotation is removed, which the remaining annotations alone would not show", () => {
    const annotationsHash = (annotations: Record<string, string>) =>
      clientService(desiredContext({ spec: { service: { annotations } } })).metadata?.annotations?.[
        "jet-operator.io/given-annotations"
      ];
    expect(annotationsHash({})).toMatch(/^[0-9a-f]+$/);
    expect(annotationsHash({ lb: "x" })).not.toBe(annotationsHash({}));
    expect(annotationsHash({ lb: "x" })).toBe(annotationsHash({ lb: "x" }));
  });

  test("does not send clients to members that are not ready", () => {
    expect(clientService(desiredContext()).spec?.publishNotReadyAddresses).toBeUndefined();
  });

  test("targets the member port by name", () => {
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

  test("set appProtocol, so that a service mesh does not treat the member port as HTTP", () => {
    for (const { spec } of both()) expect(spec?.ports?.map(({ appProtocol }) => appProtocol)).toEqual(["tcp"]);
  });

  test("request IPv4, which members use, unless a JVM option overrides that", () => {
    for (const { spec } of both()) expect(spec?.ipFamilies).toEqual(["IPv4"]);
    for (const { spec } of both(["-Djava.net.preferIPv4Stack=false"])) expect(spec).not.toHaveProperty("ipFamilies");
  });

  test.each([
    [["IPv4"], { ipFamilies: ["IPv4"] }],
    [["IPv6", "IPv4"], { ipFamilies: ["IPv6", "IPv4"] }],
    [undefined, { ipFamilies: ["IPv4"] }],
  ])("that already exist with %s request no change to an immutable IP family", (ipFamilies, expected) => {
    for (const service of both()) {
      expect(withLiveIpFamilies({ ...(ipFamilies && { ipFamilies }) }, service).spec).toMatchObject(expected);
    }
  });

  test("that already exist with only IPv6 get IPv4, as a second family if they have a cluster IP", () => {
    const [client, headless] = both().map((service) => withLiveIpFamilies({ ipFamilies: ["IPv6"] }, service).spec);
    expect(client).toMatchObject({ ipFamilyPolicy: "PreferDualStack" });
    expect(client).not.toHaveProperty("ipFamilies");
    expect(headless?.ipFamilies).toEqual(["IPv4"]);
  });
});

describe("the headless Service", () => {
  test.each(["open", "closed"] as const)(
    "publishes the addresses of unready members while client access is %s",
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
