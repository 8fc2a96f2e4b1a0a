import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { TlsStage } from "../../../../../../src/api/jetcluster/tls-status.ts";
import { enterHalting, finishStop } from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { isRefusedEdit } from "../../../../../../src/jetcluster/core/plan/step/is-refused-spec-edit.ts";
import { naming } from "../../../../../naming.ts";
import { rendered } from "../../../../../rendered.ts";
import { archiveMode, claim, savedArchive } from "../../archive-fixture.ts";
import { type Case, formedLedger, observe } from "../../observation-fixture.ts";

const at = "2026-01-01T11:00:00.000Z";
const edited: Case = {
  version: "5.8.1",
  jobs: [],
  archive: { claim, work: undefined },
  specHash: "other",
  restartHash: "other",
  metadata: { finalizers: [finalizer] },
};

const running = (version: string): Case => ({ ...edited, size: 3, ledger: formedLedger(3, { version }) });

function stopped(version: string): Case {
  const stop = { size: 3, lossless: true, because: "Suspend", archive: { ...savedArchive, version } } as const;
  return { ...edited, size: 0, ledger: finishStop(enterHalting(formedLedger(3, { version }), stop, at), at) };
}

function refusal(scenario: Case, more: Case["spec"] = {}) {
  const step = plan(observe({ ...scenario, spec: { ...archiveMode, replicas: 3, ...more } }));
  return step.kind === "blocked" && isRefusedEdit(step)
    ? step.by.find(({ check }) => check === "UntestedVersion")
    : undefined;
}

describe.each([
  ["a new cluster", { ...edited, archive: { claim: undefined, work: undefined } }],
  ["a running cluster", running("5.7.0")],
  ["a stopped cluster", stopped("5.7.0")],
] satisfies [string, Case][])("an untested version for %s", (_, scenario) => {
  test("is refused with what it lacks and the field that allows it", () => {
    expect(rendered(refusal(scenario))).toMatchObject({
      observed: naming("5.8.1", "snapshots", "sinks", "watermarks", "windows", "timeouts"),
      remedy: naming('spec.allowUntestedVersion to "5.8"'),
    });
  });

  test("is allowed only by its own minor version", () => {
    expect(refusal(scenario, { allowUntestedVersion: "5.8" })).toBeUndefined();
    expect(refusal(scenario, { allowUntestedVersion: "5.9" })).toBeDefined();
  });
});

test("a cluster that already has the minor version restarts and starts, but does not move on to the next", () => {
  expect(refusal(running("5.8.0"))).toBeUndefined();
  expect(refusal(stopped("5.8.0"))).toBeUndefined();
  expect(refusal({ ...running("5.8.0"), version: "5.9.0" })).toBeDefined();
});

test("a refused version does not hold up a stop", () => {
  expect(refusal(running("5.7.0"), { suspend: true })).toBeUndefined();
});

describe("a cluster that has TLS by default", () => {
  const withTls = (scenario: Case, stage: TlsStage = "Required"): Case => ({ ...scenario, status: { tls: { stage } } });
  const allowed = { allowUntestedVersion: "5.8" };

  test.each([
    ["Required", "Required"],
    ["RequiredOfMembers", "AllowPlainClients"],
  ] as const)("is refused in the stage %s until the user sets a mode, such as %s", (stage, mode) => {
    const scenario = withTls(running("5.7.0"), stage);
    expect(rendered(refusal(scenario, allowed))).toMatchObject({ observed: naming("TLS"), remedy: naming(mode) });
    expect(refusal(scenario, { ...allowed, tls: { mode } })).toBeUndefined();
  });

  test("restarts and starts with the minor version that it has", () => {
    expect([running, stopped].map((state) => refusal(withTls(state("5.8.0"))))).toEqual([undefined, undefined]);
  });
});
