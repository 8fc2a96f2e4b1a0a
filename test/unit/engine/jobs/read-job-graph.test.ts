import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseJobGraph } from "../../../../src/engine/jobs/read-job-graph.ts";
import { MalformedError } from "../../../../src/engine/protocol/errors.ts";
import { expectParsedOrMalformed } from "../damaged-bytes.ts";
import { jobRecord } from "./job-record-fixture.ts";

const graphJson = (from: string, to: string, distributedTo = "null") => ({
  vertices: [from, to].map((name) => ({ name, parallelism: 2 })),
  edges: [{ from, fromOrdinal: 0, to, toOrdinal: 1, priority: 0, distributedTo, type: "partitioned" }],
});

describe.each(["4.2.6", "5.7.0"])("a job record of %s", (version) => {
  const parse = (graph: unknown) => parseJobGraph(jobRecord(version, graph), version);

  test("yields the vertices and edges, whatever their names", async () => {
    const name = fc.string({ unit: "grapheme" });
    const property = fc.property(name, name, fc.constantFrom("null", "[all]:0"), (from, to, distributedTo) => {
      expect(parse(graphJson(from, to, distributedTo))).toEqual({
        vertices: [from, to].map((each) => ({ name: each, localParallelism: 2 })),
        edges: [
          { from, to, fromOrdinal: 0, toOrdinal: 1, routing: "partitioned", distributed: distributedTo !== "null" },
        ],
      });
    });
    await fc.assert(property, { numRuns: 50, seed: 1 });
  });

  test.each([
    ["is null", null],
    ["has no edges field", { vertices: [] }],
    ["has a vertex without a name", { vertices: [{ parallelism: 1 }], edges: [] }],
    ["has an edge to an unknown vertex", { ...graphJson("a", "b"), vertices: [] }],
    ["is too large", { vertices: Array(2_001).fill({ name: "a", parallelism: 1 }), edges: [] }],
  ])("is malformed if its graph %s", (_, graph) => {
    expect(() => parse(graph)).toThrow(MalformedError);
  });

  test("is either parsed or reported as malformed when it is damaged", async () => {
    await expectParsedOrMalformed(jobRecord(version, graphJson("a", "b")), (data) => parseJobGraph(data, version));
  });
});
