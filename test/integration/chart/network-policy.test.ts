import { expect, test } from "vitest";
import { chart, helm } from "../../cluster/helm.ts";
import { parseManifests } from "../../unit/chart/manifests.ts";
import { allowedSources, installation } from "../../unit/network-policy/installation.ts";

async function renderInstallation(...values: string[]) {
  const image = "--set=image.repository=registry.example.com/jet-operator";
  const namespace = "--namespace=jet-operator";
  const yaml = await helm(["template", "blue", chart, "--kube-version=1.30.0", namespace, image, ...values]);
  return installation(parseManifests(yaml), {});
}

test("an operator with restricted egress reaches members, DNS and the API server, and nothing else", async () => {
  const topology = await renderInstallation(
    "--set=networkPolicy.egress.enabled=true",
    "--set=networkPolicy.egress.apiServerCIDRs={10.0.0.1/32}",
  );
  const reached = ([to, port]: readonly [string, number]) => allowedSources(topology, to, port).includes("operator");
  const allowedTargets = [
    ["member", 5701],
    ["archive pod", 8081],
    ["DNS", 53],
    ["API server", 6443],
    ["API server", 443],
  ] as const;
  expect(allowedTargets.filter((target) => !reached(target))).toEqual([]);
  const deniedTargets = [
    ["member", 22],
    ["archive pod", 22],
    ["outside", 6443],
    ["stranger", 5701],
    ["API server", 22],
    ["prometheus", 9090],
  ] as const;
  expect(deniedTargets.filter(reached)).toEqual([]);
});

test("the chart's metrics clients reach both the operator and the members", async () => {
  const clients = JSON.stringify([{ podSelector: { matchLabels: { role: "client" } }, namespaceSelector: {} }]);
  const topology = await renderInstallation(`--set-json=metrics.clients=${clients}`);
  const expected = ["client", "client elsewhere"];
  expect(allowedSources(topology, "operator", 8080)).toEqual(expected);
  expect(allowedSources(topology, "member", 8080)).toEqual(expected);
});

test("nothing can read the metrics when there are no metrics clients", async () => {
  const topology = await renderInstallation("--set-json=metrics.clients=[]");
  expect(allowedSources(topology, "operator", 8080)).toEqual([]);
  expect(allowedSources(topology, "member", 8080)).toEqual([]);
});
