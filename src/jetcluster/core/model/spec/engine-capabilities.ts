import { acceptedVersions, versionPattern } from "../../../../api/common/validation-limits.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";

/** The capabilities of an engine version and edition. Other code checks these flags instead of comparing versions. */
export interface Engine {
  /** A version such as `5.7.0`. It is also the tag of the public image. */
  readonly version: string;
  /** Hazelcast Platform 5.x with the Jet engine enabled, or standalone Jet 4.x. */
  readonly line: "platform" | "jet";
  readonly edition: "OpenSource" | "Enterprise";
  /**
   * From 5.2, `/hazelcast/health/ready` reports whether a member has joined. Before that, only the member's own view
   * shows it.
   */
  readonly readyEndpoint: boolean;
  /** From 5.2, the agent can change the settings of data structures in place. */
  readonly settingsInPlace: boolean;
  /** From 5.2, a single message lists the jobs with their names and statuses. */
  readonly jobSummaryList: boolean;
  /** From 5.3, the split-brain protection of a suspended job can be switched off and on, which refreshes its quorum. */
  readonly jobConfigUpdate: boolean;
  /** From 5.4, a member can hand over its partitions while jobs keep running. */
  readonly demotion: boolean;
  /** From 5.7, the agent can restart the jobs before members leave, so that several can leave with one restart. */
  readonly earlyRestart: boolean;
}

/** The default for `spec.version`. It is resolved once and then kept in the ledger. */
export const newestVersion = "5.7.0";

export function desiredEdition(spec: JetClusterSpec): Engine["edition"] {
  return spec.licenseKeySecretRef ? "Enterprise" : "OpenSource";
}

const supportedVersion = new RegExp(versionPattern);

/**
 * Returns the capabilities of an engine version and edition.
 * @throws RangeError if the schema would reject the version.
 */
export function engineCapabilities(version: string, edition: Engine["edition"]): Engine {
  if (!supportedVersion.test(version)) {
    throw new RangeError(`engine version "${version}": must be ${acceptedVersions}`);
  }
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const platform = major >= 5;
  return {
    version,
    line: platform ? "platform" : "jet",
    edition,
    readyEndpoint: platform && minor >= 2,
    jobSummaryList: platform && minor >= 2,
    settingsInPlace: platform && minor >= 2,
    jobConfigUpdate: platform && minor >= 3,
    demotion: platform && minor >= 4,
    earlyRestart: platform && minor >= 7,
  };
}

/**
 * Returns whether the engine can read data written by the given version. Standalone Jet cannot read anything written by
 * 5.x. All other combinations work, although in some of them only a job's state can be read, and not the job itself.
 */
export function canReadVersion({ line }: Engine, writtenBy: string): boolean {
  return line === "platform" || writtenBy.startsWith("4.");
}
