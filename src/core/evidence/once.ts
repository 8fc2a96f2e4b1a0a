import type { Observation } from "./observation.ts";

/** Memoizes a function of the observation, because several rules need the same derived values. */
export function oncePerObservation<T>(compute: (observation: Observation) => T): (observation: Observation) => T {
  const known = new WeakMap<Observation, { readonly answer: T }>();
  return (observation) => {
    const found = known.get(observation) ?? { answer: compute(observation) };
    known.set(observation, found);
    return found.answer;
  };
}
