import * as z from "zod";
import { dataKey, listMap, objectName, type Rule, rules, text } from "../../common/reusable-field-schemas.ts";
import { sourceCluster } from "../migration.ts";

const endpointRule = {
  rule: "isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@')",
  message: "must be a URL with http or https, without a user, such as https://minio.example.com:9000",
};

/**
 * Uses a CEL rule instead of a schema pattern, because the API server reports a pattern as a bare regular expression.
 */
const patternRule = (pattern: string, what: string, details: string): Rule => ({
  rule: `self.matches(r"^${pattern}$")`,
  message: `must be ${what}`,
  messageExpression: `'must be ${what} ${details}; it is "' + self + '"'`,
});

const bucketRule = patternRule(
  "(s3://)?[a-z0-9][-._a-z0-9]{1,61}[a-z0-9]/?",
  "a bucket name",
  "of 3 to 63 lowercase letters, digits, dots, hyphens or underscores (a path belongs in prefix)",
);

const prefixSyntax = patternRule(
  "/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+",
  "a relative path",
  "such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments",
);

export const validPrefix: Rule = {
  ...prefixSyntax,
  rule: `${prefixSyntax.rule} && !self.matches(r'(^|/)[.][.]?(/|$)')`,
};

/**
 * An unchanged prefix is always accepted. Earlier operator versions accepted `.` and `..`, and before Kubernetes 1.33
 * an object that violates a rule cannot get status updates.
 */
const prefixRule: Rule = {
  ...validPrefix,
  rule: `oldSelf.hasValue() && oldSelf.value() == self || ${validPrefix.rule}`,
  optionalOldSelf: true,
};

const regionRule = patternRule("[-A-Za-z0-9]+", "a region code", "such as eu-central-1");

const secretName = objectName().describe("A Secret in this namespace.");

const variable = z
  .object({
    name: text(253, "^[-._a-zA-Z][-._a-zA-Z0-9]*$").describe("The name of the variable."),
    value: z.string().max(4_096).describe("The value of the variable.").exactOptional(),
    valueFrom: z
      .object({
        secretKeyRef: z
          .object({ name: secretName, key: dataKey().describe("The key in the Secret.") })
          .describe("A key of a Secret."),
      })
      .describe("The source of the value.")
      .exactOptional(),
  })
  .meta(
    rules({ rule: "!(has(self.value) && has(self.valueFrom))", message: "set either value or valueFrom, not both" }),
  );

export const s3 = z
  .object({
    bucket: text(128).meta({ description: "The name of an existing bucket.", ...rules(bucketRule) }),
    prefix: text(512)
      .meta({
        description: "The path in the bucket. Each cluster needs its own. Defaults to `NAMESPACE/NAME`.",
        ...rules(prefixRule),
      })
      .exactOptional(),
    endpoint: text(512)
      .meta({ description: "The URL of an S3-compatible store. Omit it for Amazon S3.", ...rules(endpointRule) })
      .exactOptional(),
    region: text(63)
      .meta({ description: "The bucket's region. If unset, the store is asked for it.", ...rules(regionRule) })
      .exactOptional(),
    pathStyle: z
      .boolean()
      .default(false)
      .describe("Puts the bucket name in the URL path instead of the host name. Most self-hosted stores need this."),
    credentialsSecretRef: z
      .object({ name: secretName })
      .describe(
        "A Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN. " +
          "If unset, the cloud identity of `serviceAccountName` is used.",
      )
      .exactOptional(),
    serviceAccountName: objectName()
      .describe("A ServiceAccount whose cloud identity has access to the bucket.")
      .exactOptional(),
    authorityConfigMapRef: z
      .object({
        name: objectName().describe("A ConfigMap in this namespace."),
        key: dataKey().default("ca.crt").describe("The key that holds the PEM certificates."),
      })
      .describe("The CA certificates to trust instead of the public ones.")
      .exactOptional(),
    env: z
      .array(variable)
      .max(16)
      .meta({
        ...listMap("name"),
        description: "Environment variables for the access to the bucket, such as HTTPS_PROXY.",
      })
      .exactOptional(),
  })
  .describe(
    "A bucket in Amazon S3 or an S3-compatible store. docs/reference/backup-storage.md lists the required permissions.",
  );

export const azure = z
  .object({
    account: text(128).meta({
      description: "The name of the storage account.",
      ...rules(patternRule("[a-z0-9]{3,24}", "a storage account name", "of 3 to 24 lowercase letters or digits")),
    }),
    container: text(128).meta({
      description: "The name of an existing container.",
      ...rules(
        patternRule(
          "[a-z0-9][-a-z0-9]{1,61}[a-z0-9]",
          "a container name",
          "of 3 to 63 lowercase letters, digits or hyphens (a path belongs in prefix)",
        ),
      ),
    }),
    prefix: s3.shape.prefix,
    endpoint: text(512)
      .meta({
        description: "The URL of the account. Defaults to `https://ACCOUNT.blob.core.windows.net`.",
        ...rules({
          rule: `${endpointRule.rule} && !self.contains('?')`,
          message: "must be the account's URL with http or https; a SAS token belongs in credentialsSecretRef",
        }),
      })
      .exactOptional(),
    credentialsSecretRef: z
      .object({ name: secretName })
      .describe(
        "A Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. If unset, the workload identity of `serviceAccountName` is used.",
      )
      .exactOptional(),
    serviceAccountName: s3.shape.serviceAccountName,
    authorityConfigMapRef: s3.shape.authorityConfigMapRef,
    env: s3.shape.env,
  })
  .describe("A container in Azure Blob Storage.");

const stores = { s3: s3.exactOptional(), azure: azure.exactOptional() };
const oneStore = { rule: "has(self.s3) != has(self.azure)", message: "set exactly one of s3 and azure" };

export const backupTarget = z.object(stores).meta({
  description:
    "Where to upload each verified backup, and the archive of each stop. If unset, they are only kept on the archive volume.",
  ...rules(oneStore),
});

const restoreFromImmutable = {
  rule: "self == oldSelf",
  message: "restoreFrom cannot be changed: a cluster is restored only when it is created; create another one instead",
};

const namedBackupRequired = {
  rule: "!(has(self.name) && has(self.ifNoBackup) && self.ifNoBackup == 'StartEmpty')",
  message: "ifNoBackup: StartEmpty cannot be combined with name, because a named backup must exist; remove one of them",
};

const oneSource = {
  rule: "[has(self.s3), has(self.azure), has(self.cluster)].exists_one(isSet, isSet)",
  message: "set exactly one of s3 and azure, or set only cluster",
};

const clusterHasNoBackups = {
  rule: "!has(self.cluster) || !(has(self.name) || has(self.ifNoBackup) || has(self.suspendJobs))",
  message: "cluster cannot be combined with name, ifNoBackup or suspendJobs; its jobs always arrive suspended",
};

export const restoreFrom = z
  .object({
    ...stores,
    cluster: sourceCluster.exactOptional(),
    name: text(64)
      .meta({
        description:
          "The ID, number or directory name of the backup, such as `backup-7` or `archive-2`. " +
          "Unset or `latest` means the newest complete copy that no restore has discarded.",
        ...rules(
          patternRule(
            "(latest|(generation-|backup-|archive-)?[1-9][0-9]{0,8}(-[0-9a-f]{16})?)",
            "a backup number",
            "such as 7, an ID such as backup-7, latest, or a directory name such as generation-7-0123456789abcdef",
          ),
        ),
      })
      .exactOptional(),
    suspendJobs: z
      .boolean()
      .describe(
        "Keeps all jobs suspended, and deploys no JetJob, until you accept `resume-jobs`. " +
          "Defaults to true for a copy with jobs, unless `backup.to` is the same place or is combined with StartEmpty.",
      )
      .exactOptional(),
    ifNoBackup: z
      .enum(["Wait", "StartEmpty"])
      .describe(
        "What to do if the bucket has nothing under the prefix. Wait, the default, keeps checking. " +
          "StartEmpty starts an empty cluster. A missing, unreachable or forbidden bucket never counts as empty.",
      )
      .exactOptional(),
  })
  .meta({
    description:
      "The backup or running cluster that a new cluster starts from. The source may have any name, " +
      "namespace and size. If `version` is unset, its engine version is used if that is supported. " +
      "This field only applies at creation and can be removed later.",
    ...rules(restoreFromImmutable, namedBackupRequired, oneSource, clusterHasNoBackups),
  });

export type ObjectStorage = z.output<typeof s3> | z.output<typeof azure>;

export function storageOf(target: z.output<typeof backupTarget> | undefined): ObjectStorage | undefined {
  return target?.s3 ?? target?.azure;
}
