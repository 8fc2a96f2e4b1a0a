const fieldsByFlag: Readonly<Record<string, string>> = {
  "--endpoint": "endpoint",
  "--region": "region",
  "--path-style": "pathStyle",
  "--ca": "authorityConfigMapRef",
  "--credentials": "credentialsSecretRef",
  "--env-proxy": "env",
};

/**
 * Replaces the flags in a message with the JetCluster fields that set them. The message ends up in the status of a
 * JetCluster, whose user never sees the command line.
 * @param specField the object that the arguments came from, such as `spec.backup.to.s3`
 */
export function withFieldNames(message: string, specField: string): string {
  return message.replaceAll(/(?<![\w-])--[a-z][a-z-]*/g, (flag) => {
    if (flag === "--name") return "spec.restoreFrom.name";
    const field = fieldsByFlag[flag];
    return field === undefined ? flag : `${specField}.${field}`;
  });
}
