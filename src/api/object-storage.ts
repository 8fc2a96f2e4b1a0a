import * as z from "zod";
import { dataKey, objectName, rules, text } from "./fields.ts";

const endpointAccepted = {
  rule: "isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@')",
  message: "must be a URL with http or https, without a user, such as https://minio.example.com:9000",
};

const s3 = z
  .object({
    bucket: text(63, "^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$").describe("Name of the bucket."),
    prefix: text(512, "^[A-Za-z0-9!_.*'()-]+(/[A-Za-z0-9!_.*'()-]+)*$")
      .describe(
        "What the names of this cluster's objects begin with, and no other cluster's. Absent: its namespace and name, `shop/orders`.",
      )
      .exactOptional(),
    endpoint: text(512)
      .meta({ description: "URL of a store other than Amazon's.", ...rules(endpointAccepted) })
      .exactOptional(),
    region: text(63, "^[a-z0-9-]+$").describe("Region of the bucket, where the store has any.").exactOptional(),
    pathStyle: z
      .boolean()
      .default(false)
      .describe(
        "Whether the bucket is part of the URL's path and not of the host's name, as many other stores want it.",
      ),
    credentialsSecretRef: z
      .object({ name: objectName().describe("Name of a Secret in the cluster's namespace.") })
      .describe(
        "Keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN where there is one. Only the pod that copies reads them. Absent: the identity of `serviceAccountName`.",
      )
      .exactOptional(),
    serviceAccountName: objectName()
      .describe("ServiceAccount to which the cloud gives access to the bucket.")
      .exactOptional(),
    authorityConfigMapRef: z
      .object({
        name: objectName().describe("Name of a ConfigMap in the cluster's namespace."),
        key: dataKey().default("ca.crt").describe("Key in it with certificates in PEM."),
      })
      .describe("Authorities that signed the store's certificate, where they are not the usual ones.")
      .exactOptional(),
  })
  .describe(
    "A bucket of Amazon S3, or of a store that speaks its protocol. Backups need the rights s3:ListBucket, s3:ListBucketMultipartUploads, s3:GetObject, s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload.",
  );

export const backupTarget = z
  .object({ s3 })
  .describe("Where each backup is copied to when it is good. Absent: it stays on the archive's volume alone.");

const restoreStays = {
  rule: "self == oldSelf",
  message: "restoreFrom cannot be changed: a cluster is restored only when it is created; create another one instead",
};

export const restoreFrom = z
  .object({
    s3,
    name: text(64, "^(generation-)?[1-9][0-9]{0,8}(-[0-9a-f]{16})?$")
      .describe("Which backup, as `archive list` shows it: `7`. Absent: the newest good one.")
      .exactOptional(),
  })
  .meta({
    description:
      "The backup that a new cluster begins with, of whatever cluster, with any name, namespace and size. Without `version` the engine is that of the backup. It counts only at creation, and may be removed later.",
    ...rules(restoreStays),
  });

export type ObjectStorage = z.output<typeof s3>;
