/** Parses and compares the Hazelcast version that a member reports. */

import { MalformedError } from "./protocol/errors.ts";

/**
 * Returns true for Hazelcast Platform 5.x, and false for standalone Jet 4.x. Takes the version that the member reports
 * during authentication.
 */
export function isPlatform(serverVersion: string): boolean {
  return isVersionAtLeast(serverVersion, 5, 0);
}

/** @throws MalformedError if the version is invalid */
export function isVersionAtLeast(serverVersion: string, major: number, minor: number): boolean {
  const found = /^(\d{1,3})\.(\d{1,3})(\.|-|$)/.exec(serverVersion);
  if (!found) throw new MalformedError("invalid server version");
  const foundMajor = Number(found[1]);
  const foundMinor = Number(found[2]);
  return foundMajor > major || (foundMajor === major && foundMinor >= minor);
}

/**
 * Returns the minor version, such as `5.7` for `5.7.0`. Job records are tied to the minor version.
 * @throws MalformedError if the version is invalid
 */
export function engineMinorVersion(version: string): string {
  const [, minorVersion] = /^(\d{1,3}\.\d{1,3})(\.|-|$)/.exec(version) ?? [];
  if (minorVersion === undefined) throw new MalformedError("invalid version");
  return minorVersion;
}
