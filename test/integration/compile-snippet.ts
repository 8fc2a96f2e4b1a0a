import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../cluster/run.ts";
import { mavenArtifact } from "../images/maven.ts";
import { kafkaConnector } from "./kafka/local-kafka.ts";

export const documentedEngine = () => mavenArtifact("com.hazelcast:hazelcast:5.7.0", console.log);

/**
 * Adds what a documentation snippet omits: the imports and an enclosing method. A bare expression is turned into a
 * statement.
 */
const wrapSnippet = (code: string) => `
import com.hazelcast.client.*;
import com.hazelcast.client.config.*;
import com.hazelcast.core.*;
import com.hazelcast.function.*;
import com.hazelcast.jet.*;
import com.hazelcast.jet.aggregate.*;
import com.hazelcast.jet.config.*;
import com.hazelcast.jet.kafka.*;
import com.hazelcast.jet.pipeline.*;
import java.util.*;
import org.apache.kafka.common.serialization.*;
public class Snippet { public static void main(String[] args) { ${code.startsWith("new ") ? "Object made = " : ""}${code} } }`;

/** Returns a new directory below `parent` with the main class `Snippet`. */
export async function compileSnippet(code: string, parent: string): Promise<string> {
  const directory = mkdtempSync(join(parent, "snippet-"));
  const source = join(directory, "Snippet.java");
  writeFileSync(source, wrapSnippet(code));
  const classPath = `${await documentedEngine()}:${await kafkaConnector()}`;
  await run(["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", classPath, "-d", directory, source]);
  return directory;
}
