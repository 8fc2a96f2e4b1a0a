/** Seeds the property tests that name no seed of their own, so that a commit passes or fails in the same way each time. */

import process from "node:process";
import { configureGlobal } from "fast-check";

const { JET_TEST_SEED: seed = "1" } = process.env;

configureGlobal({ seed: Number(seed) });
