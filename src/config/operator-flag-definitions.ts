import * as z from "zod";

/**
 * An operator setting. It is read from the flag `--name` or from the environment variable that `environmentName`
 * derives from that name. The flag takes precedence.
 */
export interface Option<T> {
  readonly about: string;
  /** A description of the valid values, for error messages and `--help`. */
  readonly accepts: string;
  /** The default value, used when neither the flag nor the variable is set. If undefined, the option is required. */
  readonly fallback: string | undefined;
  /** Parses and validates the text of the option. */
  readonly schema: z.ZodType<T, string>;
}

const option = <T>(
  about: string,
  accepts: string,
  fallback: string | undefined,
  schema: z.ZodType<T, string>,
): Option<T> => ({ about, accepts, fallback, schema });

const dnsLabel = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const dnsSubdomain = /^(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
/** An image repository: a host with an optional port and a lowercase path, without a tag or digest. */
const repository = /^[a-zA-Z0-9.-]+(:\d{1,5})?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)+$/;
const labelKey = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;
const labelValue = /^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/;

const name = z.string().regex(dnsSubdomain);
const splitCommaList = (text: string) => text.split(",").flatMap((item) => (item.trim() === "" ? [] : [item.trim()]));

const namespaces = z
  .string()
  .transform(splitCommaList)
  .pipe(z.array(z.string().regex(dnsLabel)).transform((list) => [...new Set(list)].sort()));

const millisPerUnit: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000 };
/** Parses a duration such as `15s` into milliseconds. */
const duration = z
  .string()
  .regex(/^\d{1,6}(ms|s|m)$/)
  .transform((text) => Number.parseInt(text, 10) * (millisPerUnit[text.replace(/^\d+/, "")] ?? Number.NaN))
  .pipe(z.number().positive());

export interface ListenAddress {
  /** If undefined, the server listens on all interfaces. */
  readonly host: string | undefined;
  readonly port: number;
}

/** Parses an address such as `:8080`, `127.0.0.1:8080` or `[::1]:8080`. */
const listenAddress = z
  .string()
  .regex(/^(\[[0-9a-f:]+\]|[A-Za-z0-9.-]*):\d{1,5}$/)
  .transform((text): ListenAddress => {
    const colon = text.lastIndexOf(":");
    const host = text.slice(0, colon).replace(/^\[|\]$/g, "");
    return { host: host === "" ? undefined : host, port: Number(text.slice(colon + 1)) };
  })
  .refine(({ port }) => port <= 65_535);

const count = (min: number, max: number) =>
  z
    .string()
    .regex(/^\d{1,6}$/)
    .transform(Number)
    .pipe(z.int().min(min).max(max));

const oneOf = <const T extends readonly string[]>(values: T) => z.string().pipe(z.enum(values));

const labels = z
  .string()
  .transform((text) =>
    splitCommaList(text).map((item) => [item.split("=")[0] ?? "", item.split("=").slice(1).join("=")] as const),
  )
  .pipe(
    z
      .array(z.tuple([z.string().regex(labelKey), z.string().regex(labelValue)]))
      .min(1)
      .transform((entries): Readonly<Record<string, string>> => Object.fromEntries(entries)),
  );

const labelSelector = z.strictObject({
  matchLabels: z.record(z.string().regex(labelKey), z.string().regex(labelValue)).exactOptional(),
  matchExpressions: z
    .array(
      z.strictObject({
        key: z.string().regex(labelKey),
        operator: z.enum(["In", "NotIn", "Exists", "DoesNotExist"]),
        values: z.array(z.string()).exactOptional(),
      }),
    )
    .exactOptional(),
});

const peer = z
  .strictObject({ podSelector: labelSelector.exactOptional(), namespaceSelector: labelSelector.exactOptional() })
  .refine((value) => value.podSelector !== undefined || value.namespaceSelector !== undefined);

/** A NetworkPolicy peer that selects pods with `podSelector`, `namespaceSelector` or both. */
export type Peer = z.output<typeof peer>;

const peers = z
  .string()
  .transform((text, context): unknown => {
    try {
      return JSON.parse(text);
    } catch {
      context.addIssue({ code: "custom", message: "not JSON" });
      return z.NEVER;
    }
  })
  .pipe(z.array(peer));

const defaultMetricsClients = JSON.stringify([
  { podSelector: { matchLabels: { "app.kubernetes.io/name": "prometheus" } }, namespaceSelector: {} },
]);

const image = (engine: string, fallback: string) =>
  option(
    `repository of ${engine} images; the tag is the engine's version`,
    "an image repository without tag or digest",
    fallback,
    z.string().regex(repository),
  );

/** An image reference as the kubelet accepts it, with an optional tag or digest. */
const imageReference =
  /^([a-zA-Z0-9.-]+(:\d{1,5})?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[\w][\w.-]{0,127})?(@sha256:[0-9a-f]{64})?$/;

/** All operator settings, by flag name. */
export const options = {
  "watch-namespaces": option(
    "namespaces whose JetClusters are managed; empty = all",
    "namespace names separated by commas, or an empty value",
    "",
    namespaces,
  ),
  kubeconfig: option(
    "kubeconfig file, for an operator outside the cluster; empty = the pod's service account",
    "a path, or an empty value",
    "",
    z.string().transform((path) => (path === "" ? undefined : path)),
  ),
  "pod-name": option("name of the operator's pod, used as its identity in the Lease", "a pod name", undefined, name),
  "pod-namespace": option(
    "the operator's namespace, which the members' NetworkPolicies allow traffic from",
    "a namespace name",
    undefined,
    z.string().regex(dnsLabel),
  ),
  "pod-labels": option(
    "labels of the operator's pods, which the members' NetworkPolicies allow traffic from",
    "one or more key=value pairs separated by commas",
    "app.kubernetes.io/name=jet-operator",
    labels,
  ),
  "metrics-clients": option(
    "NetworkPolicy peers that may reach the members' metrics port",
    'a JSON list of {"podSelector": …, "namespaceSelector": …}, each with at least one selector',
    defaultMetricsClients,
    peers,
  ),
  "leader-election-name": option("name of the Lease", "an object name", "jet-operator", name),
  "leader-election-namespace": option(
    "namespace of the Lease; empty = the operator's own",
    "a namespace name, or an empty value",
    "",
    z.union([z.literal("").transform(() => undefined), z.string().regex(dnsLabel)]),
  ),
  "leader-election-lease-duration": option(
    "how long other replicas wait after the last observed renewal before they take over",
    "a duration such as 15s, 500ms or 1m",
    "15s",
    duration,
  ),
  "leader-election-renew-deadline": option(
    "how long the leader keeps running without a successful renewal",
    "a duration such as 15s, 500ms or 1m",
    "10s",
    duration,
  ),
  "leader-election-retry-period": option(
    "interval between attempts to acquire or renew the Lease",
    "a duration such as 15s, 500ms or 1m",
    "2s",
    duration,
  ),
  "metrics-bind-address": option("where /metrics is served", "host:port or :port", ":8080", listenAddress),
  "health-bind-address": option("where /healthz and /readyz are served", "host:port or :port", ":8081", listenAddress),
  "log-level": option(
    "minimum severity to log",
    "error, warn, info or debug",
    "info",
    oneOf(["error", "warn", "info", "debug"]),
  ),
  "log-format": option("json for machines, text for people", "json or text", "json", oneOf(["json", "text"])),
  workers: option("number of JetClusters to reconcile concurrently", "a whole number from 1 to 64", "8", count(1, 64)),
  "archive-image": option(
    "the operator's own image, used to save and restore archives; required to stop a cluster in Archive mode",
    "an image with tag or digest, or an empty value",
    "",
    z.union([z.literal("").transform(() => undefined), z.string().regex(imageReference)]),
  ),
  "archive-image-pull-policy": option(
    "pull policy of the archive image",
    "Always, IfNotPresent or Never",
    "IfNotPresent",
    oneOf(["Always", "IfNotPresent", "Never"]),
  ),
  "hazelcast-image": image("Hazelcast 5", "docker.io/hazelcast/hazelcast"),
  "hazelcast-enterprise-image": image("Hazelcast 5 Enterprise", "docker.io/hazelcast/hazelcast-enterprise"),
  "hazelcast-jet-image": image("stand-alone Jet 4", "docker.io/hazelcast/hazelcast-jet"),
  "hazelcast-jet-enterprise-image": image(
    "stand-alone Jet 4 Enterprise",
    "docker.io/hazelcast/hazelcast-jet-enterprise",
  ),
} as const;

export type OptionName = keyof typeof options;
export type OptionValues = { readonly [Name in OptionName]: z.output<(typeof options)[Name]["schema"]> };

/** Returns the environment variable for a flag, such as `JET_OPERATOR_WATCH_NAMESPACES` for `watch-namespaces`. */
export const environmentName = (flag: string) => `JET_OPERATOR_${flag.replaceAll("-", "_").toUpperCase()}`;
