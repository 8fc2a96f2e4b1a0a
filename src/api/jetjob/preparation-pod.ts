import * as z from "zod";
import { dataKey, listMap, objectName, resourceList, rules, text } from "../common/reusable-field-schemas.ts";

const keyRef = (kind: string) =>
  z
    .object({
      name: objectName().describe(`Name of the ${kind}, in the JetJob's namespace.`),
      key: dataKey().describe("Key to read."),
    })
    .describe(`Selects a key of a ${kind}.`);

const variable = z
  .object({
    name: text(253, "^[_a-zA-Z][_a-zA-Z0-9]*$").describe("Name of the variable. Must be unique."),
    value: z.string().max(2_048).describe("Literal value.").exactOptional(),
    valueFrom: z
      .object({ secretKeyRef: keyRef("Secret").exactOptional(), configMapKeyRef: keyRef("ConfigMap").exactOptional() })
      .meta({
        description: "Source of the value.",
        ...rules({
          rule: "has(self.secretKeyRef) != has(self.configMapKeyRef)",
          message: "exactly one of secretKeyRef and configMapKeyRef must be given",
        }),
      })
      .exactOptional(),
  })
  .meta(
    rules({
      rule: "has(self.value) != has(self.valueFrom)",
      message: "exactly one of value and valueFrom must be given",
    }),
  );

export const pod = z
  .object({
    env: z
      .array(variable)
      .max(64)
      .meta({
        ...listMap("name"),
        description:
          "Environment variables for `main` and for SQL mappings. The job's stages run in the members and cannot read them. Changing the list creates a revision; editing a referenced Secret or ConfigMap does not.",
      })
      .exactOptional(),
    resources: z
      .object({
        requests: resourceList("Resources reserved for the pod.").exactOptional(),
        limits: resourceList("Resource limits of the pod.").exactOptional(),
      })
      .describe("Compute resources of the pod.")
      .exactOptional(),
    imagePullSecrets: z
      .array(z.object({ name: objectName().describe("Name of a Secret of type dockerconfigjson.") }))
      .max(16)
      .meta({ ...listMap("name"), description: "Secrets used to pull the jar's image, in addition to the cluster's." })
      .exactOptional(),
  })
  .describe("The short-lived pod that runs `main` or creates the SQL mappings before a revision is submitted.");
