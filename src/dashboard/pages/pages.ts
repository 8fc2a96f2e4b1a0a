import type { Page } from "../http/event-stream.ts";
import type { PageAddress } from "../views/page-paths.ts";
import { openClusterPage } from "./cluster-page.ts";
import { openJobPage } from "./job-page.ts";
import { createOverviewRows, openOverviewPage } from "./overview-page.ts";
import type { PageSources } from "./page-parts.ts";

export function createPages(sources: PageSources): (address: PageAddress) => Page {
  const overviewRows = createOverviewRows(sources);
  return (address) => (notify, signal) => {
    const context = { ...sources, notify, signal };
    sources.catalog.subscribe(notify, signal);
    switch (address.page) {
      case "overview":
        return openOverviewPage(context, overviewRows);
      case "cluster":
        return openClusterPage(context, address);
      case "jetJob":
      case "engineJob":
        return openJobPage(context, address);
    }
  };
}
