import { createHash } from "node:crypto";
import { type Scenario, stepsPerMinute } from "./simulated-cluster.ts";

export const minutesPerDay = 1_440;

/**
 * Returns a week whose load follows the time of day, from 1.2 members at night to between 5.5 and 7 at noon, and less at
 * the weekend. Each day has a burst, 20 minutes without samples and two operator restarts. 3% of all other samples are
 * missing, and the load and each measurement vary by 5%.
 */
export function simulatedWeek(job: Scenario["job"], seed: number): Scenario {
  const between = seededRange(seed);
  const period = (minutes: number) => {
    const start = between(0, minutesPerDay - minutes);
    return (minute: number) => minute >= start && minute < start + minutes;
  };
  const steps = [1, 1, 1, 1, 1, 0.6, 0.6].flatMap((weight) => {
    const peak = weight * between(5.5, 7);
    const burstFactor = between(1.3, 1.8);
    const isBurst = period(between(5, 45));
    const isGap = period(20);
    const restarts = [period(1), period(1)];
    return Array.from({ length: minutesPerDay * stepsPerMinute }, (_, step) => {
      const minute = step / stepsPerMinute;
      const curve = 1.2 + (peak - 1.2) * Math.sin((Math.PI * minute) / minutesPerDay) ** 2;
      const missing = isGap(minute) || between(0, 1) < 0.03 ? "MissingSample" : undefined;
      const fault = restarts.some((isDown) => isDown(minute)) ? "OperatorDown" : missing;
      return { load: curve * (isBurst(minute) ? burstFactor : 1) * between(0.95, 1.05), fault } as const;
    });
  });
  return {
    job,
    minutes: 7 * minutesPerDay,
    loadAt: (minute) => steps[minute * stepsPerMinute]?.load ?? 0,
    faultAt: (minute) => steps[minute * stepsPerMinute]?.fault,
    noise: () => between(0.95, 1.05),
  };
}

/** A Lehmer generator. The seed is hashed, because small seeds would begin with similar numbers. */
function seededRange(seed: number): (low: number, high: number) => number {
  const modulus = 2 ** 31 - 1;
  let state = 1 + createHash("sha256").update(String(seed)).digest().readUIntBE(0, 3);
  return (low, high) => {
    state = (state * 48_271) % modulus;
    return low + ((high - low) * state) / modulus;
  };
}
