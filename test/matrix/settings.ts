/** The environment variables that select a part of the matrix. See docs/contributing/development.md. */

import process from "node:process";
import { classArchiveOption } from "../images/class-archive/class-archive.ts";
import { zgcClassArchive } from "../images/class-archive/engine-with-class-archive.ts";
import { submissions } from "./matrix-jobs.ts";
import { operations } from "./operations.ts";

/** A JVM ignores a class archive that its image does not have. */
export const collectorOptions = { G1: ["-XX:+UseG1GC"], ZGC: ["-XX:+UseZGC", classArchiveOption(zgcClassArchive)] };
export type Collector = keyof typeof collectorOptions;

function chosen<Value extends string>(variable: string, accepted: readonly Value[]): Value[] {
  const listed = process.env[variable]?.split(",") ?? accepted;
  return listed.map((name) => {
    const value = accepted.find((each) => each === name);
    if (!value) throw new Error(`${variable} has "${name}"; accepted are ${accepted.join(", ")}`);
    return value;
  });
}

export const settings = {
  name: process.env["JET_MATRIX_NAME"] ?? "matrix",
  rows: new RegExp(process.env["JET_MATRIX_ROWS"] ?? "."),
  /** All size runs together take many hours. These two are a structure on every member and one in a single partition. */
  largeRows: new RegExp(process.env["JET_MATRIX_ROWS"] ?? "getReplicatedMap:OBJECT|getQueue"),
  submissions: chosen("JET_MATRIX_SUBMISSIONS", submissions),
  collectors: chosen<Collector>("JET_MATRIX_COLLECTORS", ["G1", "ZGC"]),
  operations: chosen(
    "JET_MATRIX_OPERATIONS",
    operations.map(({ name }) => name),
  ).flatMap((name) => operations.filter((each) => each.name === name)),
};
