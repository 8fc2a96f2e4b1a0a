import * as z from "zod";
import { listMap, objectName, rules, shortName, text } from "./fields.ts";

/** Names of directories, none of them `..`. */
const segments = "[-+\\w][-+.\\w]*(/[-+\\w][-+.\\w]*)*/?";

const source = z
  .object({
    name: shortName().describe("Name of this entry, by which status tells of it."),
    image: z
      .object({
        reference: text(512, "^[a-z0-9][-\\w.:/@]*$").describe("The image, with tag or digest. It must have `cp`."),
        path: text(512, `^/${segments}$`).describe("The directory in it, such as /jars."),
      })
      .describe("A directory of an image, which is pulled with imagePullSecrets.")
      .exactOptional(),
    configMap: z
      .object({ name: objectName().describe("Name of the ConfigMap.") })
      .describe("The keys of a ConfigMap, 1 MiB at most. Give new content a new name: an edit restarts no member.")
      .exactOptional(),
    persistentVolumeClaim: z
      .object({
        claimName: objectName().describe("Name of the claim."),
        path: text(512, `^${segments}$`)
          .describe("A directory on it, such as jars/v2. Absent: its top.")
          .exactOptional(),
      })
      .describe("A volume that the nodes of all members can mount at once (ReadOnlyMany or ReadWriteMany).")
      .exactOptional(),
    url: text(2_048, "^https?://[^\\s/@]+/\\S+$")
      .describe(
        "Address of one jar, without a login. Each new pod downloads it, so that none starts while it cannot be had.",
      )
      .exactOptional(),
    sha256: text(64, "^[0-9a-fA-F]{64}$")
      .describe("Checksum of the jar at url, as `sha256sum` prints it.")
      .exactOptional(),
  })
  .meta(
    rules(
      {
        rule: "[has(self.image), has(self.configMap), has(self.persistentVolumeClaim), has(self.url)].filter(x, x).size() == 1",
        message: "exactly one of image, configMap, persistentVolumeClaim and url must be given",
      },
      { rule: "has(self.url) == has(self.sha256)", message: "sha256 must be given with url, and only then" },
    ),
  );

export const classPath = z
  .array(source)
  .max(32)
  .meta({
    ...listMap("name"),
    description:
      "Your own classes, on every member before the engine starts: of each entry, in this order, the directory and the jars in it. A change restarts members one by one.",
  });
