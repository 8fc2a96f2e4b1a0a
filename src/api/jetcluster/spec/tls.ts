import * as z from "zod";
import { listMap, objectName, rules, text } from "../../common/reusable-field-schemas.ts";

const maxClients = 32;

/** Neither the field nor its mode has a default in the schema, so that the operator can give its absence a meaning. */
export const tls = z
  .object({
    mode: z
      .enum(["Required", "AllowPlainClients", "Disabled"])
      .describe(
        "Required admits only members and clients with a certificate. AllowPlainClients also admits clients without TLS. " +
          "A change to or from Disabled triggers a rolling update.",
      ),
    clients: z
      .array(z.object({ name: text(40, "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$").describe("Name of the client.") }))
      .max(maxClients)
      .meta({
        ...listMap("name"),
        description:
          "Each client gets the Secret `CLUSTER-client-NAME-tls`. Removing a client ends its connections. network.clients must admit it too.",
      })
      .exactOptional(),
    secretName: objectName()
      .describe(
        "Your own certificate for the members, as from cert-manager. Needs caBundle. A change triggers a rolling update.",
      )
      .exactOptional(),
    caBundle: text(16_384)
      .meta({
        description:
          "Your CAs in PEM. Their certificates count if they have the URI of the members or of a named client.",
        ...rules({
          rule: "self.contains('-----BEGIN CERTIFICATE-----') && !self.contains('PRIVATE KEY')",
          message: "must be certificates in PEM, without base64 around them and without a key",
        }),
      })
      .exactOptional(),
  })
  .meta(
    rules({
      rule: "!has(self.secretName) || has(self.caBundle)",
      message: "secretName needs caBundle, because the operator cannot read the Secret: copy its ca.crt there",
    }),
  )
  .describe(
    "Mutual TLS, with the operator's certificates or your own. If omitted, a new cluster gets it and an existing one keeps what it has.",
  );

export type TlsMode = z.output<typeof tls>["mode"];

export function wantsTls(spec: { readonly tls?: { readonly mode: TlsMode } }): boolean {
  return spec.tls?.mode === "Required" || spec.tls?.mode === "AllowPlainClients";
}

const isDisabled = (spec: string) => `!has(${spec}.tls) || ${spec}.tls.mode == 'Disabled'`;

export const tlsRules = [
  {
    rule: `${isDisabled("self")} || !has(self.licenseKeySecretRef)`,
    message:
      "tls works only with the open-source engine: remove licenseKeySecretRef, or set tls.mode to Disabled and use a service mesh",
    reason: "FieldValueForbidden" as const,
    fieldPath: ".tls",
  },
  {
    rule: `${isDisabled("self")} || !has(self.config) || !has(self.config.hazelcast) || !has(self.config.hazelcast.tpc)`,
    message: "tls cannot protect the ports of config.hazelcast.tpc: remove one of them",
    reason: "FieldValueForbidden" as const,
    fieldPath: ".tls",
  },
  {
    rule: `has(self.tls) || ${isDisabled("oldSelf")}`,
    message: "tls cannot be removed while it is in use: to turn it off, set tls.mode to Disabled",
    fieldPath: ".tls",
  },
];
