import { expect, test } from "vitest";
import { newestEngine, testedEngines } from "../../e2e/support/members/engines.ts";
import { excludedFeatures } from "../../matrix/exclusions.ts";
import { startJavaClient } from "../../matrix/java-client.ts";

test.each(testedEngines)(
  "every feature in the API of %s has a row in the matrix or a reason to have none",
  async (version) => {
    using client = await startJavaClient(version);
    const features = await client.call("features", {});
    const tested = (await client.call("rows", {})).map(({ name }) => name.replace(/\/.*/, ""));
    const decided = [...tested, ...excludedFeatures(version)];
    expect(features.filter((feature) => !decided.includes(feature))).toEqual([]);
    // This also fails if the reflection finds nothing. Older engines lack some of the excluded features.
    const named = version === newestEngine ? decided : tested;
    expect(named.filter((name) => !features.includes(name))).toEqual([]);
  },
);
