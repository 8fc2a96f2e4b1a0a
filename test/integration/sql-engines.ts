/**
 * The release that the SQL tests run for each minor version. They are listed here so that they can be downloaded before
 * the tests start, which run without a network.
 */
export const sqlEngines: Readonly<Record<string, string>> = {
  "5.2": "5.2.5",
  "5.3": "5.3.8",
  "5.4": "5.4.0",
  "5.5": "5.5.0",
  "5.6": "5.6.0",
  "5.7": "5.7.0",
};
