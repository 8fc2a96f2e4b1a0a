import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { naming } from "../../../naming.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";
import { FakeS3 } from "./fake-s3.ts";
import { createStoreIdentity } from "./network-fixture.ts";
import { awsEnvironment } from "./storage-fixture.ts";

const directory = temporaryDirectory();
const program = join(import.meta.dirname, "../../../../src/archive.ts");
const { AWS_ACCESS_KEY_ID: _key, AWS_SECRET_ACCESS_KEY: _secret, ...withoutCredentials } = awsEnvironment;

async function fakeStore(...identity: Parameters<typeof FakeS3.start>): Promise<FakeS3> {
  const fake = await FakeS3.start(...identity);
  onTestFinished(() => fake[Symbol.asyncDispose]());
  return fake;
}

/** Runs `list` in a separate process with only the given environment variables, as in a pod. */
function list(fake: FakeS3, env: Record<string, string>, ...extraArgs: readonly string[]) {
  const argv = [program, "list", "s3://backups/demo", "--endpoint", fake.endpoint, "--path-style", ...extraArgs];
  return promisify(execFile)(process.execPath, argv, { env });
}

/** Starts a loopback server that issues credentials, as a cloud provider does for a pod. */
async function identityService(handler: RequestListener): Promise<string> {
  const server = createServer(handler);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const expiration = new Date(Date.now() + 3_600_000).toISOString();
const token = join(directory, "token");
writeFileSync(token, "a-token-of-the-pod");

test("authenticates with a ServiceAccount token", async () => {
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
  expect(fake.requests[0]?.headers).toMatchObject({
    authorization: naming("ASIAROLE"),
    "x-amz-security-token": "session",
  });
});

test("authenticates through a credentials agent on the node", async () => {
  const fake = await fakeStore();
  const service = await identityService((request, response) => {
    const names = { AccessKeyId: "ASIAAGENT", SecretAccessKey: "agent", Token: "session", Expiration: expiration };
    response.statusCode = request.headers.authorization === "a-token-of-the-pod" ? 200 : 401;
    response.end(JSON.stringify(names));
  });
  const agent = { AWS_CONTAINER_CREDENTIALS_FULL_URI: service, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: token };
  await list(fake, { ...withoutCredentials, ...agent });
  expect(fake.requests[0]?.headers).toMatchObject({ authorization: naming("ASIAAGENT") });
});

test("explains how to provide credentials when there are none", async () => {
  const refused = list(await fakeStore(), withoutCredentials);
  await expect(refused).rejects.toMatchObject({ code: 1, stderr: naming("s3://backups/demo", "--credentials") });
});

test("trusts a private CA only with --ca", async () => {
  const { identity, caFile } = await createStoreIdentity(directory);
  const fake = await fakeStore(identity);
  await list(fake, awsEnvironment, "--ca", caFile);
  expect(fake.count("list")).toBeGreaterThan(0);
  await expect(list(fake, awsEnvironment)).rejects.toMatchObject({
    code: 1,
    stderr: naming("s3://backups/demo", "--ca"),
  });
});
