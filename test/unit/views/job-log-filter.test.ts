import { expect, test } from "vitest";
import { createJobLogFilter } from "../../../src/views/job-log-filter.ts";
import { jetJob, jobId } from "../cli/jetjob/job-fixture.ts";

test("keeps the entries about the job with their stack traces, in a cluster of the same name", () => {
  const log = [
    [false, "11:00:00 [ INFO] [10.0.0.1]:5701 [orders] [5.7.0] Members {size:3, ver:3} ["],
    [false, "\tMember [10.0.0.1]:5701"],
    [true, `11:00:01 [ INFO] Starting job ${jobId} based on submit request`],
    [true, "11:00:02 [ WARN] [orders/sum#0] late event dropped"],
    [true, "11:00:02 [ INFO] Exception in ProcessorTasklet{orders/sum#0}"],
    [true, "11:00:03 [ERROR] Execution of job 'orders', execution 0a1b failed"],
    [true, "com.hazelcast.jet.JetException: Exception in ProcessorTasklet"],
    [true, "\tat com.example.Sum.apply(Sum.java:7)"],
    [true, "Caused by: java.lang.ArithmeticException: / by zero"],
    [false, "11:00:04 [ERROR] Execution of job 'orders-eu', execution 0a1c failed"],
    [false, "\tat com.example.Other.apply(Other.java:9)"],
    [true, "11:00:05 [ INFO] Start executing job 'orders.check'"],
  ] as const;
  const filter = createJobLogFilter(jetJob("orders"));
  expect(log.map(([, line]) => [filter(line), line])).toEqual(log);
});
