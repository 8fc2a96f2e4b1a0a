function withLength(bytes: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Serializes a job's record up to the JSON of its graph. */
export function jobRecord(version: string, graph: unknown): Buffer {
  const clusterVersion = version.startsWith("5.") ? "fffffffe0100000000000000200507" : "";
  const header = Buffer.from(`00000000fffffffe01ffffd8ee00000003${clusterVersion}`, "hex");
  const fields = ["serialized DAG", JSON.stringify(graph)].map((text) => withLength(Buffer.from(text)));
  return Buffer.concat([header, Buffer.alloc(16), ...fields]);
}
