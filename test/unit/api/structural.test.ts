import { describe, expect, test } from "vitest";
import { z } from "zod";
import { type JsonSchema, NotStructural, structural } from "../../../scripts/generate/structural.ts";

const toStructural = (schema: z.ZodType) =>
  structural(z.toJSONSchema(schema, { target: "openapi-3.0", io: "input" }) as JsonSchema);

describe("conversion to a structural schema:", () => {
  test("an open object keeps unknown fields", () => {
    expect(toStructural(z.looseObject({ a: z.boolean() }))).toEqual({
      type: "object",
      properties: { a: { type: "boolean" } },
      required: ["a"],
      "x-kubernetes-preserve-unknown-fields": true,
    });
  });

  test("a closed object needs no marker, because the API server prunes unknown fields", () => {
    expect(toStructural(z.strictObject({}))).toEqual({ type: "object" });
  });

  test("a map has a schema for its values and none for its keys", () => {
    expect(toStructural(z.record(z.string().max(3), z.boolean()))).toEqual({
      type: "object",
      additionalProperties: { type: "boolean" },
    });
  });

  test("an int-or-string has no type", () => {
    const size = z.union([z.int(), z.string()]).meta({ "x-kubernetes-int-or-string": true, maxLength: 9 });
    expect(toStructural(size)).toEqual({ "x-kubernetes-int-or-string": true, maxLength: 9 });
  });

  test("the format of an integer follows from its bounds", () => {
    expect(toStructural(z.int())).toEqual({ type: "integer", format: "int64" });
    expect(toStructural(z.int().min(0).max(9))).toEqual({ type: "integer", format: "int32", minimum: 0, maximum: 9 });
    expect(toStructural(z.int().max(2 ** 31))).toEqual({ type: "integer", format: "int64", maximum: 2 ** 31 });
  });

  test("the default of an object includes the nested defaults at every level", () => {
    const inner = z.object({ a: z.int().default(1), b: z.string().optional() }).prefault({});
    expect(toStructural(z.object({ inner }).prefault({})).default).toEqual({ inner: { a: 1 } });
  });

  test("validation rules and list types are preserved", () => {
    const list = z.array(z.string()).meta({ "x-kubernetes-list-type": "set", "x-kubernetes-validations": [] });
    expect(toStructural(list)).toEqual({
      type: "array",
      items: { type: "string" },
      "x-kubernetes-list-type": "set",
      "x-kubernetes-validations": [],
    });
  });
});

const stringMap = z.record(z.string(), z.string());

describe("a schema that cannot be made structural is rejected with its path:", () => {
  test.each<[string, z.ZodType, string]>([
    ["a union", z.object({ a: z.union([z.string(), z.boolean()]) }), '$.a: "anyOf"'],
    ["an intersection", z.object({ a: z.array(z.intersection(stringMap, z.string())) }), '$.a[]: "allOf"'],
    ["a null", z.record(z.string(), z.string().nullable()), '{}: "nullable"'],
    ["an exclusive bound", z.object({ a: z.number().gt(0) }), '$.a: "exclusiveMinimum"'],
  ])("%s", (_, schema, message) => {
    expect(() => toStructural(schema)).toThrow(NotStructural);
    expect(() => toStructural(schema)).toThrow(message);
  });
});
