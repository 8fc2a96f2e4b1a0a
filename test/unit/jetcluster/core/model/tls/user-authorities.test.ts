import { expect, test } from "vitest";
import { openAuthority } from "../../../../../../src/jetcluster/controller/tls/certificate-authority.ts";
import { tlsConfigMap } from "../../../../../../src/jetcluster/core/desired/tls/tls-config-map.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import type { UserAuthority } from "../../../../../../src/jetcluster/core/model/tls/tls-record.ts";
import { nextUserAuthorities } from "../../../../../../src/jetcluster/core/model/tls/user-authorities.ts";
import {
  unusableUserCertificate,
  userCertificateChange,
} from "../../../../../../src/jetcluster/core/status/conditions/user-certificate.ts";
import { now } from "../../observation-fixture.ts";
import { generation, observeTls, type TlsCase } from "../../tls-fixture.ts";

const company = await openAuthority(new Uint8Array(32), "company", []);
const { certificate } = company;
const leaf = (await company.issue({ uri: "jet://shop/orders/member" }, now)).certificate;

type Use = UserAuthority["use"] | undefined;

function observe(fields: { caBundle?: string; secretName?: string }, use: Use, scenario: Partial<TlsCase> = {}) {
  const record = { ...scenario.record, ...(use && { userAuthorities: [{ certificate, use }] }) };
  const spec = { tls: { mode: "Required" as const, ...fields } };
  return observeTls({ mode: "Required", stage: "Required", size: 3, ...scenario, spec, record });
}

const listed = { caBundle: certificate };
const behind = { report: { 1: { generation: generation - 1 } } };

test.each<[string, { caBundle?: string }, Use, Partial<TlsCase>, Use]>([
  ["a new cluster uses it at once", listed, undefined, { size: 0 }, "InUse"],
  ["running members first trust it", listed, undefined, {}, "Added"],
  ["it waits for every member", listed, "Added", behind, "Added"],
  ["it waits for the clients' Secrets", listed, "Added", { record: { secrets: {} } }, "Added"],
  ["it then comes into use", listed, "Added", {}, "InUse"],
  ["other settings do not interrupt its use", listed, "InUse", behind, "InUse"],
  ["comments and line ends do not matter", { caBundle: `# a\r\n${certificate.trim()}` }, "InUse", {}, "InUse"],
  ["a removed CA stays trusted at first", {}, "InUse", {}, "Leaving"],
  ["it stays while a member may use it", {}, "Leaving", behind, "Leaving"],
  ["it is then dropped", {}, "Leaving", {}, undefined],
  ["one that no member has used is dropped at once", {}, "Added", behind, undefined],
  ["a stopped cluster drops it at once", {}, "InUse", { size: 0 }, undefined],
  ["an unusable bundle changes nothing", { caBundle: leaf }, "InUse", {}, "InUse"],
])("the user's CA: %s", (_, fields, before, scenario, use) => {
  const observation = observe(fields, before, scenario);
  expect(nextUserAuthorities(clusterContext(observation), observation.tls)).toEqual(use && [{ certificate, use }]);
});

test.each<Use>(["Added", "InUse", "Leaving"])("members trust a CA that is %s, and use it only if InUse", (use) => {
  const { cluster, tls } = observe(listed, use);
  const { data } = tlsConfigMap(cluster, tls.record);
  expect(data?.["ca.crt"]).toBe(`ca${certificate}`);
  expect(data?.["user-ca.crt"]).toBe(use === "InUse" ? certificate : undefined);
});

test.each([
  [certificate + leaf, "certificate 2 of spec.tls.caBundle is not that of a CA"],
  [certificate.slice(0, 200), "certificate 1 of spec.tls.caBundle is damaged"],
])("the status names an unusable certificate of the bundle (%#)", (caBundle, observed) => {
  const { cluster, tls } = observe({ caBundle }, undefined);
  expect(unusableUserCertificate(cluster, tls)?.observed).toContain(observed);
});

test("the status says what a wrong Secret lacks, and what the member presents instead", () => {
  const report = { 1: { secretProblem: "WrongNames" } } as const;
  const { cluster, tls } = observe({ ...listed, secretName: "own" }, "InUse", { report });
  expect(unusableUserCertificate(cluster, tls)).toMatchObject({
    observed: expect.stringMatching(/Secret own has a certificate with other names, so .*-1 presents the operator's/),
    needed: expect.stringMatching(/URI jet:.*\/member and the DNS name .*\.svc/),
  });
});

test("the change lasts until every member presents what the spec says", () => {
  const presenting = { secretExpiresAt: now + 1 };
  const change = (fields: object, report: NonNullable<TlsCase["report"]>) => {
    const { cluster, tls } = observe({ ...listed, ...fields }, "InUse", { report });
    return userCertificateChange(cluster, tls);
  };
  expect(change({ secretName: "own" }, { 0: presenting, 1: presenting })).toMatch(/for \S+-2 to present .* own/);
  expect(change({ secretName: "own" }, { 0: presenting, 1: presenting, 2: presenting })).toBeUndefined();
  expect(change({}, { 0: presenting })).toContain("the operator's certificate");
  expect(change({}, {})).toBeUndefined();
});
