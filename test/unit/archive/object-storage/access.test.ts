import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { naming } from "../../../naming.ts";
import { temporaryDirectory } from "../map-files.ts";
import { FakeS3 } from "./fake-s3.ts";
import { variables } from "./stores.ts";
import { createStoreIdentity } from "./transport.ts";

const directory = temporaryDirectory();
const program = join(import.meta.dirname, "../../../../src/archive.ts");
const { AWS_ACCESS_KEY_ID: _key, AWS_SECRET_ACCESS_KEY: _secret, ...withoutCredentials } = variables;

async function fakeStore(...identity: Parameters<typeof FakeS3.start>): Promise<FakeS3> {
  const fake = await FakeS3.start(...identity);
  onTestFinished(() => fake[Symbol.asyncDispose]());
  return fake;
}

/** As a pod does, in a process of its own: with these variables and no others. */
function list(fake: FakeS3, env: Record<string, string>, ...more: readonly string[]) {
  const argv = [program, "list", "s3://backups/demo", "--endpoint", fake.endpoint, "--path-style", ...more];
  return promisify(execFile)(process.execPath, argv, { env });
}

/** Gives credentials on loopback, as the cloud does to a pod. */
async function identityService(answer: RequestListener): Promise<string> {
  const server = createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const expiration = new Date(Date.now() + 3_600_000).toISOString();
const token = join(directory, "token");
writeFileSync(token, "a-token-of-the-pod");

test("a pod's identity by a token of its ServiceAccount", async () => {
  const fake = await fakeStore();
  const service = await identityService((_, response) => {
    const names = { AccessKeyId: "ASIAROLE", SecretAccessKey: "role", SessionToken: "session", Expiration: expiration };
    const fields = Object.entries(names).map(([name, value]) => `<${name}>${value}</${name}>`);
    const result = `<AssumeRoleWithWebIdentityResult><Credentials>${fields.join("")}</Credentials></AssumeRoleWithWebIdentityResult>`;
    const xmlns = "https://sts.amazonaws.com/doc/2011-06-15/";
    response.setHeader("content-type", "text/xml");
    response.end(`<AssumeRoleWithWebIdentityResponse xmlns="${xmlns}">${result}</AssumeRoleWithWebIdentityResponse>`);
  });
  const role = { AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/backups", AWS_WEB_IDENTITY_TOKEN_FILE: token };
  await list(fake, { ...withoutCredentials, ...role, AWS_ENDPOINT_URL_STS: service });
  expect(fake.asked[0]?.headers).toMatchObject({
    authorization: naming("ASIAROLE"),
    "x-amz-security-token": "session",
  });
});

test("a pod's identity by an agent on its node", async () => {
  const fake = await fakeStore();
  const service = await identityService((request, response) => {
    const names = { AccessKeyId: "ASIAAGENT", SecretAccessKey: "agent", Token: "session", Expiration: expiration };
    response.statusCode = request.headers.authorization === "a-token-of-the-pod" ? 200 : 401;
    response.end(JSON.stringify(names));
  });
  const agent = { AWS_CONTAINER_CREDENTIALS_FULL_URI: service, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: token };
  await list(fake, { ...withoutCredentials, ...agent });
  expect(fake.asked[0]?.headers).toMatchObject({ authorization: naming("ASIAAGENT") });
});

test("without any credentials what is accepted is said", async () => {
  const refused = list(await fakeStore(), withoutCredentials);
  await expect(refused).rejects.toMatchObject({ code: 1, stderr: naming("s3://backups/demo", "--credentials") });
});

test("a store's own authority", async () => {
  const { identity, caFile } = await createStoreIdentity(directory);
  const fake = await fakeStore(identity);
  await list(fake, variables, "--ca", caFile);
  expect(fake.count("list")).toBeGreaterThan(0);
  await expect(list(fake, variables)).rejects.toMatchObject({ code: 1, stderr: naming("s3://backups/demo", "--ca") });
});
