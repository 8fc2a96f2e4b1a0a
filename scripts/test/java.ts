import { join } from "node:path";
import { runMaven } from "../../test/images/maven.ts";
import { StageFailed } from "../stages.ts";
import { lintJava } from "./lint-java.ts";

const pom = join(import.meta.dirname, "../../pom.xml");

/** Checks the formatting of the Java code, runs its unit tests and lints it. It needs a JDK and Maven, but no cluster. */
export async function testJava(): Promise<void> {
  try {
    await runMaven(["-f", pom, "spotless:check", "test"]);
    await lintJava();
  } catch (error) {
    throw new StageFailed(`The Java checks failed: ${error instanceof Error ? error.message : error}`, {
      cause: error,
    });
  }
}
