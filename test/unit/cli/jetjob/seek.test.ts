import { afterEach, beforeEach, expect, test } from "vitest";
import { naming } from "../../../naming.ts";
import { type ApiServer, apiServer, now } from "../fake-api-server.ts";
import { jetJob } from "./job-fixture.ts";

let api: ApiServer;
const fraud = () => api.objects["jetjobs"]![0]!;
const seek = (options: string) => api.plugin("seek", "jetjob/fraud", ...options.split(" ").filter(Boolean));
const token = new Date(now).toISOString();

beforeEach(async () => {
  api = await apiServer();
  api.objects["jetjobs"] = [jetJob("fraud")];
});
afterEach(() => api.stop());

test("adds each skipped record once, and prints the list for a manifest", async () => {
  for (const skipped of ["7", "7"]) await seek(`--topic=pay --partition=3 --skip=${skipped}`);
  const { errors } = await seek("--topic=pay --partition=3 --skip=9-12");
  const skip = [{ offset: 7 }, { offset: 9, lastOffset: 12 }].map((range) => ({
    topic: "pay",
    partition: 3,
    ...range,
  }));
  expect(fraud().spec).toMatchObject({ kafka: { skip } });
  expect(errors).toContain(JSON.stringify({ skip }));
});

test("says what a move does, and makes it only with --yes", async () => {
  const refused = await seek("--topic=pay --partition=3 --offset=0");
  expect(refused).toMatchObject({ code: 1, errors: naming("--yes", "offset 0", "twice", "watermarks stay") });
  expect(fraud().spec).not.toHaveProperty("kafka");
});

test.each([
  ["Succeeded", 0],
  ["Failed", 1],
])("waits until a move has %s", async (result, code) => {
  api.whileWaiting = () => {
    fraud().status = { seek: { token, result, message: "the details" } };
  };
  const ended = await seek("--time=2026-01-01T08:00:00Z --reset-watermark --yes");
  expect([ended.code, ended.printed + ended.errors]).toEqual([code, naming("the details")]);
  expect(fraud().spec).toMatchObject({
    kafka: { seek: { time: "2026-01-01T08:00:00Z", resetWatermark: true, token } },
  });
});

test.each([
  ["", "one of --skip"],
  ["--offset=1 --time=2026-01-01T08:00:00Z", "one of --skip"],
  ["--topic=pay --offset=1", "--offset needs --topic and --partition"],
  ["--partition=1 --skip=1", "--partition needs --topic"],
  ["--topic=pay --partition=x --skip=1", '--partition "x"'],
  ["--topic=pay --partition=1 --skip=9-7", '--skip "9-7"'],
  ["--time=2026-01-01T08:00", '--time "2026-01-01T08:00"'],
])("refuses the options %j", async (options, problem) => {
  expect(await seek(options)).toMatchObject({ code: 2, errors: naming(problem) });
});
