import { jetClusterController } from "./jetcluster/controller/register-with-manager.ts";
import { jetJobInstallHints } from "./jetjob/controller/install-hints.ts";
import { jetJobController } from "./jetjob/controller/register-with-manager.ts";
import { createManager, type Manager, type ManagerOptions } from "./runtime/manager.ts";

/** Creates the manager with all controllers of the operator. */
export function createOperator(options: ManagerOptions): Manager {
  const optionalKinds = [jetJobInstallHints(options.config)];
  return createManager({ ...options, optionalKinds }, [jetClusterController, jetJobController]);
}
