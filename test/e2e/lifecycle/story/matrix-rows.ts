import { expect, test } from "vitest";
import { failures } from "../../../matrix/cells.ts";
import type { RowSelection } from "../../../matrix/small-rows.ts";
import type { Story } from "./story.ts";

/** Every data structure, and the job that depends on a member's own replicas. test/e2e/matrix runs the other jobs. */
export const storyRows: RowSelection = { rows: /^(data|replicated)$/, submissions: ["client"] };

/** Run this after the failures, because the rows must stay exact only through the operator's own actions. */
export function testMatrixRows(story: Story): void {
  test("holds every kind of data structure, and runs a job that reads a replicated map", async () => {
    expect(failures(await story.rows.start())).toEqual([]);
    await story.cluster.waitFor("the status to list the job", ({ status }) =>
      (status?.jobs ?? []).some(({ name }) => name === "client-replicated"),
    );
  });
}
