import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../cluster/run.ts";
import { engineClassPath } from "./members.ts";

/** Shows why the operator refuses to change `enable-compression` while the cluster has state (docs/design/members.md#configuration-keys). */
test.each(["5.7.0", "4.5.4"])(
  "%s members cannot read data that was written with the opposite compression setting",
  async (version) => {
    const source = join(import.meta.dirname, "java/Compression.java");
    const output = await run(["java", "-cp", await engineClassPath(version), source], { timeoutMillis: 180_000 });
    const [ofPlain, ofCompressed, key] = output.trim().split("\n");
    expect({ ofPlain, ofCompressed, key }).toEqual({
      ofPlain: "read unreadable",
      ofCompressed: "unreadable read",
      key: "moved",
    });
  },
);
