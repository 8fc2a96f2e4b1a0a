import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { secondsOf } from "./durations.ts";

/**
 * Starts the slowest files first. Each worker takes the next file when it is free, so all end at about the same time.
 * In a fresh clone, Vitest orders files by size, which is a poor predictor of a cluster test's duration.
 */
export class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const seconds = ({ moduleId }: TestSpecification) => secondsOf(relative(this.ctx.config.root, moduleId));
    return (await super.sort(files)).sort((a, b) => seconds(b) - seconds(a));
  }
}
