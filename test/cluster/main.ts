/** `npm run cluster -- up [--nodes 2] | down [--purge] | status | kubectl … | dashboard …` */
try {
  // Import inside the try block, because loading the module throws if JET_CLUSTER is invalid.
  const { runCommand } = await import("./commands.ts");
  process.exitCode = await runCommand(process.argv.slice(2));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = error instanceof Error && error.name === "UsageError" ? 2 : 1;
}
