/** The fields of `spec.jar` for a JAR in a private repository or a bucket. */

import * as z from "zod";
import { dataKey, objectName, rules, text } from "../common/reusable-field-schemas.ts";
import { s3 } from "../jetcluster/spec/object-storage.ts";

const { bucket, endpoint, region } = s3.shape;
const secretName = objectName().describe("Name of the Secret, in the JetJob's namespace.");

export const privateJarFields = {
  s3: z
    .object({
      bucket,
      key: text(1_024).meta({
        description: "Key of the object, such as jobs/fraud-1.4.jar.",
        ...rules({
          rule: "!self.matches(r'(^|/)[.]{0,2}(/|$)|[[:cntrl:]]')",
          message: "must be a relative path such as jobs/fraud-1.4.jar, with single slashes and no . or .. segments",
        }),
      }),
      endpoint,
      region,
      pathStyle: z
        .boolean()
        .describe("Puts the bucket name in the URL path. Most self-hosted stores need this.")
        .exactOptional(),
    })
    .describe(
      "Object in Amazon S3 or a compatible store. Without credentialsSecretRef, the serviceAccountName of the cluster's podTemplate must have access to it.",
    )
    .exactOptional(),
  credentialsSecretRef: z
    .object({ name: secretName })
    .describe(
      "Secret for the download. For url, it has the keys username and password, or token. " +
        "For s3, it has AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN.",
    )
    .exactOptional(),
  authoritySecretRef: z
    .object({
      name: secretName,
      key: dataKey().describe("Key that holds the PEM certificates. Defaults to ca.crt.").exactOptional(),
    })
    .describe("Secret with the CA that signed the certificate of the server in url or s3.")
    .exactOptional(),
};

export const privateJarRules = [
  { rule: "!has(self.s3) || has(self.sha256)", message: "sha256 must be given with s3" },
  {
    rule: "!(has(self.credentialsSecretRef) || has(self.authoritySecretRef)) || has(self.s3) || has(self.url) && self.url.startsWith('https://')",
    message: "credentialsSecretRef and authoritySecretRef need s3 or a url that begins with https://",
  },
];
