import type { JobView } from "../../job-api-types.ts";
import { Notice } from "../components/notice.tsx";
import { Ago } from "../components/time.tsx";

export function LastError({ error }: { readonly error: NonNullable<JobView["lastError"]> }) {
  const { message, at, revision, current } = error;
  const aside = (
    <>
      {at && <Ago at={at} />}
      {revision !== undefined && ` in revision ${revision}`}
    </>
  );
  return (
    <section aria-label="Last error">
      <Notice
        tone={current ? "problem" : "neutral"}
        title={current ? "Last error" : "Last error (recovered)"}
        aside={aside}
      >
        <pre>{message}</pre>
      </Notice>
    </section>
  );
}
