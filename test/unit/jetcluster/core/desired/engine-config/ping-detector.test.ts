import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { engineFiles } from "../../../../../../src/jetcluster/core/desired/engine-config/render-config-files.ts";
import { podTemplate } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { restartHash, specHash } from "../../../../../../src/jetcluster/core/desired/spec-and-restart-hashes.ts";
import { desiredContext } from "../desired-fixture.ts";

const network = { failureDetection: "Ping" } as const;

function render(spec: JetClusterSpecInput) {
  const context = desiredContext({ spec });
  const pod = JSON.stringify(podTemplate(context));
  return {
    yaml: engineFiles(context)["hazelcast.yaml"],
    pod,
    specHash: specHash(context),
    restartHash: restartHash(context),
  };
}

test("Ping turns the detector on in a rolling update", () => {
  const [before, after] = [render({}), render({ network })];
  expect(before.yaml + before.pod).not.toMatch(/icmp|heartbeat/);
  expect(after.yaml).toContain("parallel-mode: false");
  expect(after.specHash).not.toBe(before.specHash);
  expect(after.restartHash).toBe(before.restartHash);
});

test("Heartbeat changes nothing, and neither does Ping beside the user's own detector", () => {
  expect(render({ network: { failureDetection: "Heartbeat" } })).toEqual(render({}));
  const config = { hazelcast: { network: { "failure-detector": { icmp: { enabled: false } } } } };
  expect(render({ network, config })).toEqual(render({ config }));
});

test("the user's heartbeat interval comes last", () => {
  const { yaml, pod } = render({ network, jvm: { options: ["-Dhazelcast.heartbeat.interval.seconds=3"] } });
  expect(pod).toMatch(/interval.seconds=1 .*interval.seconds=3/);
  expect(yaml).not.toContain("heartbeat");
});
