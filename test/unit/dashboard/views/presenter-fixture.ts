import { createPresenter } from "../../../../src/dashboard/views/presenter.ts";
import { commands } from "../dashboard-client.ts";

/** Masks only the secrets that have a recognizable form. */
export const presenter = createPresenter({ cluster: undefined, jetJobs: [] }, commands);
