import { createServer } from "node:net";

const returned = new Set<number>();

/** Returns an unused loopback port. It never returns one twice, because a caller may collect several before it binds them. */
export async function freePort(): Promise<number> {
  const port = await unboundPort();
  if (returned.has(port)) return freePort();
  returned.add(port);
  return port;
}

function unboundPort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      server.close(() => {
        if (address === null || typeof address === "string") reject(new Error("the loopback gave no port"));
        else resolve(address.port);
      });
    });
  });
}
