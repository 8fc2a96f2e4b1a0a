import { parseArgs } from "node:util";
import { UsageError } from "../command/arguments.ts";
import type { VolumeOwner } from "../volume/volume.ts";
import type { StorageAccess } from "./client.ts";
import { parseLocation, type StorageLocation } from "./location.ts";
import type { Retention } from "./retention.ts";

interface Common {
  readonly location: StorageLocation;
  readonly access: StorageAccess;
  readonly json: boolean;
  /** The JetCluster field that the access options came from, for error messages. */
  readonly specField: string | undefined;
}

interface Transfer extends Common {
  /** The mount path of the volume, or a directory on it with the same layout. */
  readonly directory: string;
  /** The archive to transfer, as `7` or `7-<nonce>`. Defaults to the newest valid one. */
  readonly name: string | undefined;
}

export type StorageTask =
  | (Common & { readonly does: "list" })
  | (Common & { readonly does: "inventory" })
  | (Transfer & { readonly does: "upload"; readonly retention: Retention; readonly bytesPerSecond: number | undefined })
  | (Transfer & {
      readonly does: "download";
      /** The owner of the volume. Defaults to the owner of the archives in the bucket. */
      readonly owner: VolumeOwner | undefined;
      /** An empty prefix is a result and not an error. */
      readonly allowEmpty: boolean;
    });

export const storageUsage = `Usage: archive upload s3://BUCKET/PREFIX --directory DIRECTORY [--name NAME] [--keep N] [--keep-days N]
       archive download s3://BUCKET/PREFIX --directory DIRECTORY [--name NAME] [--owner NAMESPACE/NAME] [--allow-empty]
       archive list s3://BUCKET/PREFIX
       archive inventory s3://BUCKET/PREFIX

  --directory DIRECTORY   the archive volume, or its directory of backups
  --name NAME             select one archive by number or directory name (default: the newest valid one)
  --keep N                keep only the newest N valid archives in the bucket
  --keep-days N           delete archives older than N days, but always keep the newest
  --noted NONCE           also keep this archive, and all archives of an earlier JetCluster of the same name
  --pinned NONCE          also keep this archive, because it is about to be restored
  --bytes-per-second N    limit the upload rate to N bytes per second
  --owner NAMESPACE/NAME  the JetCluster that owns the volume, if it differs from the owner of the archives
  --allow-empty           succeed without a download if the bucket exists and has no objects under the prefix

  --endpoint URL          the endpoint of an object store other than Amazon S3
  --region NAME           default: the region that the store reports, starting with AWS_REGION or us-east-1
  --path-style            put the bucket name in the URL path instead of the host name
  --ca FILE               the CAs that signed the store's certificate, in PEM format
  --credentials DIRECTORY contains the files AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN
                          (default: the environment variables with these names, or the pod's identity)
  --env-proxy             use the proxy in HTTPS_PROXY or HTTP_PROXY, except for the hosts in NO_PROXY
  --spec-field PATH       name the fields under this JetCluster path in errors, instead of flags
  --json                  print the result as JSON

A download is verified on the volume. A generation without manifest.json is an upload that did not finish.

The exit code is 0 on success, 1 on failure, 2 for invalid arguments, and 143 after a signal.
In a pod, the result or the error is written to the termination message.
`;

const stringFlag = { type: "string" } as const;
const booleanFlag = { type: "boolean" } as const;
const commonFlags = {
  endpoint: stringFlag,
  region: stringFlag,
  "path-style": booleanFlag,
  ca: stringFlag,
  credentials: stringFlag,
  "env-proxy": booleanFlag,
  "spec-field": stringFlag,
  json: booleanFlag,
};
const transferFlags = { ...commonFlags, directory: stringFlag, name: stringFlag };
const flagsByCommand = {
  list: commonFlags,
  inventory: commonFlags,
  upload: {
    ...transferFlags,
    keep: stringFlag,
    "keep-days": stringFlag,
    noted: stringFlag,
    pinned: stringFlag,
    "bytes-per-second": stringFlag,
  },
  download: { ...transferFlags, owner: stringFlag, "allow-empty": booleanFlag },
};

/** @throws UsageError that names the given value and the accepted values */
export function parseStorageTask([command = "", ...argv]: readonly string[]): StorageTask {
  if (command !== "list" && command !== "inventory" && command !== "upload" && command !== "download") {
    throw new UsageError(
      `unknown command "${command}"; valid commands for object storage: inventory, list, upload, download`,
    );
  }
  const { values, positionals } = parseFlags(argv, flagsByCommand[command]);
  const given = (name: string) => (typeof values[name] === "string" ? values[name] : undefined);
  const [location, ...more] = positionals;
  if (more.length > 0) throw new UsageError(`unexpected argument "${more[0]}"`);
  const common = {
    location: parseLocationArgument(location),
    access: {
      ...parseAccessFlags(given),
      pathStyle: values["path-style"] === true,
      envProxy: values["env-proxy"] === true,
    },
    specField: given("spec-field"),
    json: values["json"] === true,
  };
  if (command === "list" || command === "inventory") return { does: command, ...common };
  const directory = given("directory");
  if (!directory) throw new UsageError(`${command}: the volume's directory is missing (--directory)`);
  const transfer = { ...common, directory, name: parseNameFlag(given("name")) };
  if (command === "download") {
    return {
      does: command,
      ...transfer,
      owner: parseOwnerFlag(given("owner")),
      allowEmpty: values["allow-empty"] === true,
    };
  }
  const [keep, days] = [parseCountFlag("keep", given("keep")), parseCountFlag("keep-days", given("keep-days"))];
  const [noted, pinned] = [parseNonceFlag("noted", given("noted")), parseNonceFlag("pinned", given("pinned"))];
  const retention = {
    ...(keep !== undefined && { keep }),
    ...(days !== undefined && { days }),
    ...(noted !== undefined && { noted }),
    ...(pinned !== undefined && { pinned }),
  };
  return { does: command, ...transfer, retention, bytesPerSecond: parseRateFlag(given("bytes-per-second")) };
}

function parseFlags(argv: readonly string[], options: NonNullable<Parameters<typeof parseArgs>[0]>["options"]) {
  try {
    return parseArgs({ args: [...argv], options: options ?? {}, allowPositionals: true });
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function parseLocationArgument(given = ""): StorageLocation {
  const location = parseLocation(given);
  if (!location) throw new UsageError(`location "${given}": must have the form s3://bucket/prefix`);
  return location;
}

function parseAccessFlags(given: (name: string) => string | undefined): StorageAccess {
  const [endpoint, region] = [given("endpoint"), given("region")];
  const [authorities, credentials] = [given("ca"), given("credentials")];
  if (endpoint !== undefined && !/^https?:$/.test(URL.parse(endpoint)?.protocol ?? "")) {
    throw new UsageError("--endpoint: must be a URL with http or https");
  }
  return {
    ...(endpoint !== undefined && { endpoint }),
    ...(region !== undefined && { region }),
    ...(authorities !== undefined && { authorities }),
    ...(credentials !== undefined && { credentials }),
  };
}

function parseNameFlag(given: string | undefined): string | undefined {
  if (given === undefined) return undefined;
  const [, name] = /^(?:generation-)?([1-9]\d{0,8}(?:-[0-9a-f]{16})?)$/.exec(given) ?? [];
  if (name !== undefined) return name;
  throw new UsageError(
    `--name "${given}": must be a generation number from \`archive list\` or a generation's directory name`,
  );
}

function parseNonceFlag(flag: string, given: string | undefined): string | undefined {
  if (given === undefined || /^[0-9a-f]{16}$/.test(given)) return given;
  throw new UsageError(`--${flag} "${given}": must be the 16 hexadecimal digits at the end of a generation's name`);
}

/** Enforces a minimum rate, because one 8 MiB part would take minutes at a lower one. */
function parseRateFlag(given: string | undefined): number | undefined {
  if (given === undefined || /^[1-9]\d{5,8}$/.test(given)) return given === undefined ? undefined : Number(given);
  throw new UsageError(`--bytes-per-second "${given}": must be between 100000 and 999999999`);
}

function parseCountFlag(name: string, given: string | undefined): number | undefined {
  if (given === undefined) return undefined;
  if (/^[1-9]\d{0,4}$/.test(given)) return Number(given);
  throw new UsageError(`--${name} "${given}": must be between 1 and 99999`);
}

function parseOwnerFlag(given: string | undefined): VolumeOwner | undefined {
  if (given === undefined) return undefined;
  const [, namespace, name] = /^([^/]+)\/([^/]+)$/.exec(given) ?? [];
  if (namespace !== undefined && name !== undefined) return { namespace, name };
  throw new UsageError(`--owner "${given}": must have the form NAMESPACE/NAME`);
}
