const factors: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  "": 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/**
 * Returns the numeric value of a Kubernetes quantity, or undefined if the text is not a quantity. Compare quantities by
 * this value, because the API server normalizes them, for example from `1.5Gi` to `1536Mi`.
 */
export function parseQuantity(quantity: string): number | undefined {
  const [, digits = "", suffix = ""] = /^([+-]?[0-9.]+)(.*)$/.exec(quantity) ?? [];
  const factor = /^[eE][+-]?[0-9]+$/.test(suffix) ? 10 ** Number(suffix.slice(1)) : factors[suffix];
  const number = digits === "" || factor === undefined ? Number.NaN : Number(digits) * factor;
  return Number.isNaN(number) ? undefined : number;
}
