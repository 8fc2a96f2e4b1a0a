import { maxNameLength, namePattern } from "../../api/common/validation-limits.ts";

export interface ObjectName {
  readonly namespace: string;
  readonly name: string;
}

/** A JetJob by its name, or any job by its cluster's name and its ID. */
export type JobAddress =
  ({ readonly page: "jetJob" } & ObjectName) | ({ readonly page: "engineJob"; readonly id: string } & ObjectName);

export type PageAddress = { readonly page: "overview" } | ({ readonly page: "cluster" } & ObjectName) | JobAddress;

export const clusterPath = ({ namespace, name }: ObjectName) => `/clusters/${namespace}/${name}`;
export const jetJobPath = ({ namespace, name }: ObjectName) => `/jetjobs/${namespace}/${name}`;
export const engineJobPath = (cluster: ObjectName, id: string) => `${clusterPath(cluster)}/jobs/${id}`;

const objectPath =
  /^\/(clusters|jetjobs)\/([a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?)\/([^/]+)(?:\/jobs\/([0-9a-f]{4}(?:-[0-9a-f]{4}){3}))?$/;

/**
 * Parses a path without decoding it, because no valid name needs an escape. The names that it returns are safe in API
 * paths, label selectors and shell commands.
 */
export function parsePagePath(path: string): PageAddress | undefined {
  if (path === "/") return { page: "overview" };
  const [, kind, namespace, name = "", id] = objectPath.exec(path) ?? [];
  if (namespace === undefined || name.length > maxNameLength || !new RegExp(namePattern).test(name)) return undefined;
  if (kind === "jetjobs") return id === undefined ? { page: "jetJob", namespace, name } : undefined;
  return id === undefined ? { page: "cluster", namespace, name } : { page: "engineJob", namespace, name, id };
}
