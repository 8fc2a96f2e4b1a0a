import type { JetJobStatus } from "../api/jetjob/jet-job.ts";

/** The fields of a JetJob that identify it in a log. A job without a JetJob can be described in the same way. */
export interface LoggedJob {
  readonly metadata: { readonly name: string };
  readonly status?: Pick<JetJobStatus, "jobId" | "revisions">;
}

/** The lines of a stack trace or of a printed DAG, which do not name the job themselves. */
const continuation = /^(\s|}$|digraph |Caused by: |[\w$.]+(Exception|Error)\b)/;

/**
 * Creates a filter for the lines of one member's log, which must be passed to it in order. It accepts the entries that
 * mention the job, its dry run, one of its snapshot copies or the ID of one of its revisions. The name alone is not
 * enough, because the cluster or a map may have the same name.
 */
export function createJobLogFilter({ metadata: { name }, status }: LoggedJob): (line: string) => boolean {
  const ids = [status?.jobId, ...(status?.revisions ?? []).map(({ jobId }) => jobId)].flatMap((id) => id || []);
  // Hazelcast writes `job 'NAME'` in its own messages, `[NAME/VERTEX#0]` before the messages of a processor, and
  // `ProcessorTasklet{NAME/VERTEX#0}` before the stack trace of a processor that failed.
  const marks = [`'${name}'`, `'${name}.`, `[${name}/`, `{${name}/`, ...ids];
  let isAboutJob = false;
  return (line) => {
    isAboutJob = marks.some((mark) => line.includes(mark)) || (isAboutJob && continuation.test(line));
    return isAboutJob;
  };
}
