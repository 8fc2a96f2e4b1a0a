/** Recognizes the errors that a JAR's classes cause, because the engine's text does not say what to do about them. */

import type { ClusterFacts } from "../../model/observation.ts";

type Members = Pick<ClusterFacts, "lacksJobClassesPatch">;

/** @param error A text that contains the result of `summarizeJobFailure`. */
export function classRemedy(error: string, cluster: Members = {}): string | undefined {
  return (
    changedClassRemedy(error) ??
    unserializableRemedy(error) ??
    libraryRemedy(error) ??
    missingClassRemedy(error, cluster)
  );
}

function changedClassRemedy(error: string): string | undefined {
  const [, name, saved] =
    /: ([^\s;]+); local class incompatible: stream classdesc serialVersionUID = (-?\d+),/.exec(error) ?? [];
  return (
    saved &&
    `to keep the state, declare "private static final long serialVersionUID = ${saved}L;" in ${name}; ` +
      "an added or renamed field then starts as null or 0"
  );
}

/** The root cause comes first, so the first name is that of the innermost class. */
function unserializableRemedy(error: string): string | undefined {
  if (!/NotSerializableException|zero configuration Compact|no suitable serializer/.test(error)) return undefined;
  const [, name] =
    /(?:NotSerializableException: |Failed to serialize '|serializer for class )([^\s';]+)/.exec(error) ?? [];
  return (
    name &&
    `Hazelcast cannot serialize a key, state or item of the job: let ${name} implement java.io.Serializable, ` +
      "as well as the classes of its fields, or replace it if it is not your own"
  );
}

/** This can also happen in `main`, because the preparation pod has the members' class path. */
export function libraryRemedy(error: string): string | undefined {
  if (!/\b(NoSuchMethod|NoSuchField|AbstractMethod|IncompatibleClassChange)Error\b/.test(error)) return undefined;
  return /Error: ('\S+ )?(com\.hazelcast|java)\./.test(error)
    ? "compile the JAR for the members' versions of Hazelcast and Java"
    : "if the image or spec.classPath of the JetCluster has another version of that library, it is used instead of the JAR's; " +
        "relocate the library's packages in the JAR, for example with the Maven Shade Plugin";
}

/** A thread outside the job finds no class, which Compact turns into a generic record, or that of an earlier execution. */
function missingClassRemedy(error: string, { lacksJobClassesPatch }: Members): string | undefined {
  const patterns = [
    /ClassNotFoundException: ([^\s;]+)/,
    /GenericRecord cannot be cast to (?:class )?(\S+)/,
    / (\S+) cannot be cast to (?:class )?\1 /,
  ];
  const name = patterns.map((pattern) => pattern.exec(error)?.[1]).find(Boolean);
  if (name === undefined) return undefined;
  if (/NoClassDefFoundError|"__snapshot_/.test(error)) return `add the class ${name} to the JAR`;
  // An edit of the class path is a rolling update, which could reset the state of other jobs on such members.
  const first = lacksJobClassesPatch
    ? "members lack the operator's patch for job classes, so if an earlier operator started them, stop and start the JetCluster; otherwise "
    : "";
  return (
    `${first}make ${name} and what the job uses of it public, ` +
    "and add a JAR with only that class and those that it needs to spec.classPath of the JetCluster, " +
    "because the members may not use the job's JAR for work outside the job's threads, such as an entry processor or a lookup with mapUsingIMap"
  );
}
