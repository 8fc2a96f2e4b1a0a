import { useEffect, useState } from "preact/hooks";
import { formatAge, noValue } from "../model/format.ts";

interface TimeProps {
  readonly at: string | undefined;
  readonly suffix?: string;
}

/** The time since an event. It keeps counting, and its tooltip has the exact time. */
export function Age({ at, suffix = "" }: TimeProps) {
  const [, setTick] = useState(0);
  const millis = Date.now() - Date.parse(at ?? "");
  const refreshMillis = millis < 60_000 ? 1_000 : 30_000;
  useEffect(() => {
    const timer = setInterval(() => setTick((tick) => tick + 1), refreshMillis);
    return () => clearInterval(timer);
  }, [refreshMillis]);
  if (at === undefined || Number.isNaN(millis)) return <>{noValue}</>;
  return (
    <time dateTime={at} title={at}>
      {formatAge(millis)}
      {suffix}
    </time>
  );
}

export function Ago({ at }: Pick<TimeProps, "at">) {
  return <Age at={at} suffix=" ago" />;
}
