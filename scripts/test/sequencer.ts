import { BaseSequencer, type TestSpecification } from "vitest/node";
import { slowFiles } from "./tiers.ts";

/**
 * Starts known slow files first. In a fresh clone, Vitest orders files by size, which is a poor predictor of a cluster
 * test's duration.
 */
export class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

function rank({ moduleId }: TestSpecification): number {
  const index = slowFiles.findIndex((file) => moduleId.endsWith(`/${file}`));
  return index < 0 ? slowFiles.length : index;
}
