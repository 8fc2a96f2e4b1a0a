import { afterAll, expect, test } from "vitest";
import type { JobLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import { requestedRevision } from "../../../../src/jetjob/core/model/requested-revision.ts";
import { naming } from "../../../naming.ts";
import { apiServer, bumpVersion } from "../fake-api-server.ts";
import { jar, jetJob, ledgerConfigMap, since } from "./job-fixture.ts";

const api = await apiServer();
afterAll(() => api.stop());

const previousJar = { image: "example.com/fraud:0" };
const withoutProgram = { number: 3, hash: "h3", by: 4 };
const fromScratch = { upgrade: { mode: "FromScratch" } };
const rollout = {
  kind: "Upgrade",
  step: "Verifying",
  revision: { number: 4, hash: "h4" },
  start: { kind: "Current" },
  startedAt: since,
  stepStartedAt: since,
  preparation: 1,
} as const;

/** Stores a JetJob whose revision 4 has replaced revision 3. */
function storeUpgradedJob(spec: object = {}, ledger: Partial<JobLedger> = {}) {
  const replaced = { ...withoutProgram, patch: { jar: previousJar } };
  const copies = [{ name: "fraud.r4", at: since }];
  api.objects["jetjobs"] = [jetJob("fraud", {}, spec)];
  api.objects["configmaps"] = [ledgerConfigMap(jetJob("fraud"), { replaced, copies, ...ledger })];
  api.instead = () => false;
}

const rollback = (...flags: string[]) => api.plugin("rollback", "jetjob/fraud", ...flags);
const storedSpec = () => api.objects["jetjobs"]?.[0]?.spec;
const fromCopy = { startFrom: { snapshot: "fraud.r4", token: "undo-revision-4" } };

test.each([
  ["current", {}, {}],
  ["previous", {}, fromCopy],
  ["previous", fromScratch, fromCopy],
])("--state=%s returns a JetJob with %j to its previous program", async (state, spec, start) => {
  storeUpgradedJob(spec);
  expect(await rollback(`--state=${state}`)).toMatchObject({ code: 0 });
  expect(storedSpec()).toEqual(jetJob("fraud", {}, { ...spec, ...start, jar: { ...jar, ...previousJar } }).spec);
});

test.each([
  ["current", {}],
  ["previous", fromCopy],
])("--state=%s also undoes the spec of a later revision that was rolled back", async (state, start) => {
  const spec = { jar: { ...jar, path: "/b.jar" }, startFrom: { empty: true, token: "1" } };
  const { request } = requestedRevision(jetJob("fraud", {}, spec), {
    v: 8,
    restart: { kind: "Settled" },
    epoch: 1,
    lastRevision: 5,
    programs: {},
  });
  storeUpgradedJob(spec, { rejected: { request, revision: 5, message: "boom" } });
  expect(await rollback(`--state=${state}`)).toMatchObject({ code: 0 });
  expect(storedSpec()).toEqual(jetJob("fraud", {}, { ...start, jar: { ...jar, ...previousJar } }).spec);
});

test.each<[string, string[], object, Partial<JobLedger>, string]>([
  ["that would discard the current state", ["--state=current"], fromScratch, {}, "set it to KeepState"],
  ["without a choice of state", [], {}, {}, "to return to revision 3, choose"],
  ["to a copy that is gone", ["--state=previous"], {}, { copies: [] }, "backup restore"],
  ["during a rollout", ["--state=current"], {}, { rollout }, "wait for the rollout"],
  ["of a spec that does not run yet", ["--state=current"], { jar: { ...jar, path: "/b.jar" } }, {}, "not the revision"],
  ["without a previous revision", ["--state=current"], {}, { replaced: undefined }, "no previous program"],
  ["to a program that is not kept", ["--state=current"], {}, { replaced: withoutProgram }, "snapshot: fraud.r4"],
])("refuses a rollback %s", async (_, flags, spec, ledger, advice) => {
  storeUpgradedJob(spec, ledger);
  expect(await rollback(...flags)).toMatchObject({ code: 1, errors: naming(advice) });
  expect(storedSpec()).toEqual(jetJob("fraud", {}, spec).spec);
});

test("refuses a rollback if the JetJob is edited after the checks", async () => {
  storeUpgradedJob();
  api.instead = ({ url }) => {
    if (url?.includes("configmaps")) bumpVersion(api.objects["jetjobs"]![0]!, true);
    return false;
  };
  expect(await rollback("--state=current")).toMatchObject({ code: 1, errors: naming("has just been edited") });
  expect(storedSpec()).toEqual(jetJob("fraud").spec);
});

test("refuses a misspelled state", async () => {
  storeUpgradedJob();
  expect(await rollback("--state=prev")).toMatchObject({ code: 2, errors: naming('"prev"', "current or previous") });
});
