import { testKills } from "../support/archive/archive-sweep.ts";

/** No single failure loses state. The loss of all members at once is tested in test/e2e/archive/losses.test.ts. */
testKills([["worker", "operator"], ["member"], ["master"]]);
