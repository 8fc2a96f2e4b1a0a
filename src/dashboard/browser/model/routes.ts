export interface ObjectRoute<Page> {
  readonly page: Page;
  /** The object's name, or the ID of a job that has no JetJob. */
  readonly name: string;
  /** The path of the page's stream of messages. */
  readonly stream: string;
}

export type Route =
  { readonly page: "overview" } | ObjectRoute<"cluster"> | ObjectRoute<"job"> | { readonly page: "unknown" };

/** Kubernetes names and job IDs have only these characters, so a path needs no decoding. */
const segment = "[\\w.-]+";

const objectPages = [
  ["cluster", new RegExp(`^/clusters/${segment}/(${segment})$`)],
  ["job", new RegExp(`^/jetjobs/${segment}/(${segment})$`)],
  ["job", new RegExp(`^/clusters/${segment}/${segment}/jobs/(${segment})$`)],
] as const;

export function parseRoute(pathname: string): Route {
  const path = pathname.replace(/\/$/, "");
  if (path === "") return { page: "overview" };
  for (const [page, pattern] of objectPages) {
    const [, name] = pattern.exec(path) ?? [];
    if (name !== undefined) return { page, name, stream: `/api${path}` };
  }
  return { page: "unknown" };
}
