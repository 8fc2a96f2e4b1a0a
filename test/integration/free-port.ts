import { createServer } from "node:net";

/** Returns a loopback port that is currently unused. */
export function freePort(): Promise<number> {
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
