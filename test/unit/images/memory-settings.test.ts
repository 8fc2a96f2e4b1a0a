import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readNodeOptions } from "../../../scripts/bench/scale/scale-operator.ts";
import { operatorImageConfig } from "../../images/operator.ts";

const dockerfile = join(import.meta.dirname, "../../../Dockerfile");

test.each(["MALLOC_ARENA_MAX=1", "MALLOC_TRIM_THRESHOLD_=131072", "MALLOC_MMAP_THRESHOLD_=131072"])(
  "the shipped image and the tested image both set %s",
  (setting) => {
    expect(/^ENV (.*)$/m.exec(readFileSync(dockerfile, "utf8"))?.[1]?.split(" ")).toContain(setting);
    expect(operatorImageConfig.Env).toContain(setting);
  },
);

test("the tested image starts Node.js with the options of the shipped image", () => {
  expect(operatorImageConfig.Entrypoint?.slice(1, -1)).toEqual(readNodeOptions(dockerfile));
});
