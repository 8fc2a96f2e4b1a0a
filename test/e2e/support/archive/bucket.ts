import {
  CreateBucketCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  PutObjectCommand,
  paginateListObjectsV2,
  S3Client,
} from "@aws-sdk/client-s3";
import { clusterHost } from "../../../cluster/cluster.ts";
import { nodePlans } from "../../../cluster/paths.ts";
import { readerCredentials, startObjectStore, storeCredentials } from "../../../integration/archive/object-store.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";

const Bucket = "backups";

export const onFirstNode = {
  address: nodePlans[0].address,
  within: (argv: readonly string[]) => clusterHost.enter(argv),
};

export type TestedBucket = Awaited<ReturnType<typeof startBucket>>;

/**
 * Starts a real S3 server on the node and creates an empty bucket. Every client is given explicit credentials, so that
 * none searches for cloud credentials.
 */
export async function startBucket() {
  const store = await startObjectStore(onFirstNode);
  const { endpoint } = store;
  const client = new S3Client({ endpoint, region: "us-east-1", forcePathStyle: true, credentials: storeCredentials });
  await client.send(new CreateBucketCommand({ Bucket }));
  return {
    /** Returns the bucket's `s3` settings for a JetCluster spec. */
    s3: (secret = "store") => ({ bucket: Bucket, endpoint, pathStyle: true, credentialsSecretRef: { name: secret } }),
    async keys(): Promise<string[]> {
      const keys: string[] = [];
      for await (const { Contents = [] } of paginateListObjectsV2({ client }, { Bucket }))
        keys.push(...Contents.map(({ Key = "" }) => Key));
      return keys;
    },
    get: async (Key: string) => (await client.send(new GetObjectCommand({ Bucket, Key }))).Body!.transformToByteArray(),
    put: (Key: string, Body: Uint8Array) => client.send(new PutObjectCommand({ Bucket, Key, Body })),
    delete: (Key: string) => client.send(new DeleteObjectCommand({ Bucket, Key })),
    /** Makes the bucket refuse connections. It keeps its objects. */
    stopServing: () => store.gateway.stop("SIGKILL"),
    resumeServing: () => store.started(),
    async [Symbol.asyncDispose]() {
      client.destroy();
      await store[Symbol.asyncDispose]();
    },
  };
}

/** Creates the Secret `store` with valid credentials, `reader` with read-only ones, and `wrong` with invalid ones. */
export async function createSecrets({ kubectl }: TestedCluster): Promise<void> {
  const secrets = {
    store: storeCredentials,
    reader: readerCredentials,
    wrong: { accessKeyId: "x", secretAccessKey: "y" },
  };
  for (const [name, { accessKeyId, secretAccessKey }] of Object.entries(secrets)) {
    const literals = [`AWS_ACCESS_KEY_ID=${accessKeyId}`, `AWS_SECRET_ACCESS_KEY=${secretAccessKey}`];
    await kubectl("delete", "secret", name, "--ignore-not-found");
    await kubectl("create", "secret", "generic", name, ...literals.map((each) => `--from-literal=${each}`));
  }
}
