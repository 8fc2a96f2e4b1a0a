import { createHash, randomBytes } from "node:crypto";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { crc32 } from "node:zlib";

export type Operation = "list" | "uploads" | "get" | "put" | "create" | "part" | "complete" | "abort" | "delete";

export interface S3Request {
  readonly operation: Operation;
  readonly key: string;
  readonly headers: IncomingMessage["headers"];
}

export type Fault =
  | {
      readonly status: number;
      readonly code: string;
      readonly message?: string;
      readonly headers?: Readonly<Record<string, string>>;
    }
  /** The connection is closed before the operation, after it, or in the middle of the response. */
  | "cut before"
  | "cut after"
  | "cut in the answer"
  /** The connection stays open, but the server stops sending. */
  | "silent"
  | "silent in the answer";

interface StoredObject {
  readonly bytes: Buffer;
  readonly changedAt: Date;
}

interface Upload {
  readonly key: string;
  readonly startedAt: Date;
  readonly parts: Map<number, Buffer>;
}

interface Identity {
  readonly cert: Buffer;
  readonly key: Buffer;
}

class S3Rejection extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, message = code) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

const bucket = "backups";

/** A loopback server with the subset of S3 that archives need and with fault injection. List pages have three items. */
export class FakeS3 implements AsyncDisposable {
  readonly objects = new Map<string, StoredObject>();
  readonly uploads = new Map<string, Upload>();
  readonly requests: S3Request[] = [];
  /** Returns the fault to inject into a request, if any. */
  fault: (s3Request: S3Request) => Fault | undefined = () => undefined;
  /** Changes a request body in transit. */
  corrupt: (s3Request: S3Request, body: Buffer) => void = () => {};
  readonly #scheme: "http" | "https";
  readonly #server;

  private constructor(identity: Identity | undefined) {
    const answer = (request: IncomingMessage, response: ServerResponse) => void this.#answer(request, response);
    this.#scheme = identity ? "https" : "http";
    this.#server = identity ? createSecureServer(identity, answer) : createServer(answer);
  }

  /** @param identity the certificate and key, if the server should use TLS */
  static async start(identity?: Identity): Promise<FakeS3> {
    const fake = new FakeS3(identity);
    await new Promise<void>((resolve) => fake.#server.listen(0, "127.0.0.1", resolve));
    return fake;
  }

  get endpoint(): string {
    return `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  keys(): string[] {
    return [...this.objects.keys()].sort();
  }

  count(operation: Operation): number {
    return this.requests.filter((s3Request) => s3Request.operation === operation).length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? "", "http://store");
    const [, name = "", ...path] = decodeURIComponent(url.pathname).split("/");
    const key = path.join("/");
    const s3Request = {
      operation: classifyRequest(request.method, key, url.searchParams),
      key,
      headers: request.headers,
    };
    this.requests.push(s3Request);
    const fault = this.fault(s3Request);
    const parts: Buffer[] = [];
    try {
      if (fault === "cut before") return void request.socket.destroy();
      for await (const part of request) parts.push(part as Buffer);
      if (typeof fault === "object") response.setHeaders(new Map(Object.entries(fault.headers ?? {})));
      if (typeof fault === "object") throw new S3Rejection(fault.status, fault.code, fault.message);
      if (name !== bucket) throw new S3Rejection(404, "NoSuchBucket");
      const body = Buffer.concat(parts);
      this.corrupt(s3Request, body);
      verifyChecksums(request.headers, body);
      const { status = 200, headers = {}, content = "" } = this.#perform(s3Request, url.searchParams, body);
      if (fault === "cut after") return void request.socket.destroy();
      if (fault === "silent") return;
      response.writeHead(status, { ...headers, "content-length": Buffer.byteLength(content) });
      send(response, content, fault);
    } catch (error) {
      if (!(error instanceof S3Rejection)) return void request.socket.destroy();
      const text = `<Error><Code>${error.code}</Code><Message>${error.message}</Message></Error>`;
      response.writeHead(error.status, { "content-type": "application/xml" }).end(text);
    }
  }

  #perform({ operation, key, headers }: S3Request, query: URLSearchParams, body: Buffer): S3Response {
    const id = query.get("uploadId") ?? "";
    const upload = this.uploads.get(id);
    if (!upload && ["part", "complete", "abort"].includes(operation)) throw new S3Rejection(404, "NoSuchUpload");
    switch (operation) {
      case "list":
        return this.#list(query);
      case "uploads":
        return this.#unfinished(query);
      case "put":
        this.objects.set(key, { bytes: body, changedAt: new Date() });
        return { headers: { etag: computeEtag(body) } };
      case "get":
        return this.#read(key, headers.range);
      case "delete":
        this.objects.delete(key);
        return { status: 204 };
      case "create":
        return this.#begin(key);
      case "part":
        upload?.parts.set(Number(query.get("partNumber")), body);
        return { headers: { etag: computeEtag(body), "x-amz-checksum-crc32": crc32Base64(body) } };
      case "abort":
        this.uploads.delete(id);
        return { status: 204 };
      case "complete": {
        const parts = [...(upload?.parts ?? [])].sort(([a], [b]) => a - b).map(([, part]) => part);
        const isSmall = parts.slice(0, -1).some((part) => part.length < 5 * 1024 * 1024);
        if (isSmall) throw new S3Rejection(400, "EntityTooSmall");
        this.uploads.delete(id);
        this.objects.set(key, { bytes: Buffer.concat(parts), changedAt: new Date() });
        return { content: xml("CompleteMultipartUploadResult", `<Key>${key}</Key>`) };
      }
    }
  }

  #begin(key: string): S3Response {
    const id = randomBytes(8).toString("hex");
    this.uploads.set(id, { key, startedAt: new Date(), parts: new Map() });
    return { content: xml("InitiateMultipartUploadResult", `<Key>${key}</Key><UploadId>${id}</UploadId>`) };
  }

  #read(key: string, range: string | undefined): S3Response {
    const stored = this.objects.get(key);
    if (!stored) throw new S3Rejection(404, "NoSuchKey");
    const from = Number(/^bytes=(\d+)-$/.exec(range ?? "")?.[1] ?? 0);
    const headers = { etag: computeEtag(stored.bytes) };
    return { status: from > 0 ? 206 : 200, headers, content: stored.bytes.subarray(from) };
  }

  #list(query: URLSearchParams): S3Response {
    const keys = this.keys().filter((key) => key.startsWith(query.get("prefix") ?? ""));
    const { page, next } = paginate(keys, query.get("continuation-token"));
    const contents = page.map((key) => {
      const { bytes, changedAt } = this.objects.get(key) as StoredObject;
      const size = `<Size>${bytes.length}</Size>`;
      return `<Contents><Key>${key}</Key><LastModified>${changedAt.toISOString()}</LastModified>${size}</Contents>`;
    });
    const more = next === undefined ? "" : `<NextContinuationToken>${next}</NextContinuationToken>`;
    const truncated = `<IsTruncated>${next !== undefined}</IsTruncated>`;
    return { content: xml("ListBucketResult", `${truncated}${more}${contents.join("")}`) };
  }

  #unfinished(query: URLSearchParams): S3Response {
    const ids = [...this.uploads].filter(([, { key }]) => key.startsWith(query.get("prefix") ?? ""));
    const sorted = ids.map(([id, { key }]) => `${key} ${id}`).sort();
    const after = query.get("key-marker");
    const { page, next } = paginate(sorted, after === null ? null : `${after} ${query.get("upload-id-marker")}`);
    const uploads = page.map((each) => {
      const [key = "", id = ""] = each.split(" ");
      const begun = this.uploads.get(id)?.startedAt.toISOString();
      return `<Upload><Key>${key}</Key><UploadId>${id}</UploadId><Initiated>${begun}</Initiated></Upload>`;
    });
    const [key, id] = (next ?? "").split(" ");
    const more =
      next === undefined ? "" : `<NextKeyMarker>${key}</NextKeyMarker><NextUploadIdMarker>${id}</NextUploadIdMarker>`;
    const truncated = `<IsTruncated>${next !== undefined}</IsTruncated>`;
    return { content: xml("ListMultipartUploadsResult", `${truncated}${more}${uploads.join("")}`) };
  }
}

interface S3Response {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly content?: string | Buffer;
}

function classifyRequest(method: string | undefined, key: string, query: URLSearchParams): Operation {
  if (method === "GET") return key !== "" ? "get" : query.has("uploads") ? "uploads" : "list";
  if (method === "POST") return query.has("uploads") ? "create" : "complete";
  if (method === "DELETE") return query.has("uploadId") ? "abort" : "delete";
  return query.has("partNumber") ? "part" : "put";
}

/** Compares the received body with the checksums that the client sent. */
function verifyChecksums(headers: IncomingMessage["headers"], body: Buffer): void {
  const crc = headers["x-amz-checksum-crc32"];
  if (crc !== undefined && crc !== crc32Base64(body)) throw new S3Rejection(400, "BadDigest");
  const md5 = headers["content-md5"];
  if (md5 !== undefined && md5 !== createHash("md5").update(body).digest("base64"))
    throw new S3Rejection(400, "BadDigest");
  const sha = headers["x-amz-content-sha256"];
  if (sha === createHash("sha256").update(body).digest("hex") || sha === "UNSIGNED-PAYLOAD") return;
  throw new S3Rejection(400, "XAmzContentSHA256Mismatch");
}

function crc32Base64(bytes: Buffer): string {
  const sum = Buffer.alloc(4);
  sum.writeUInt32BE(crc32(bytes));
  return sum.toString("base64");
}

function computeEtag(bytes: Buffer): string {
  return `"${createHash("md5").update(bytes).digest("hex")}"`;
}

/** @param after the last name on the previous page */
function paginate(names: readonly string[], after: string | null) {
  const rest = after === null ? names : names.filter((name) => name > after);
  const page = rest.slice(0, 3);
  return { page, next: rest.length > page.length ? page.at(-1) : undefined };
}

function xml(name: string, content: string): string {
  return `<?xml version="1.0" encoding="UTF-8"?><${name} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${content}</${name}>`;
}

function send(response: ServerResponse, content: Buffer | string, fault: Fault | undefined): void {
  const half = content.slice(0, Math.ceil(content.length / 2));
  if (fault === "silent in the answer") response.write(half);
  else if (fault === "cut in the answer") response.write(half, () => response.socket?.destroy());
  else response.end(content);
}
