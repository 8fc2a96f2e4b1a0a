/**
 * The entry point of the browser code. Links are ordinary links and each page is loaded from its own URL, so the
 * browser's history, bookmarks and tabs work without a router.
 */

import { render } from "preact";
import { ClusterPage } from "./cluster/cluster-page.tsx";
import { Notice } from "./components/notice.tsx";
import { JobPage } from "./job/job-page.tsx";
import { parseRoute, type Route } from "./model/routes.ts";
import { OverviewPage } from "./overview/overview-page.tsx";

function Page({ route }: { readonly route: Route }) {
  switch (route.page) {
    case "overview":
      return <OverviewPage />;
    case "cluster":
      return <ClusterPage route={route} />;
    case "job":
      return <JobPage route={route} />;
    case "unknown":
      return (
        <main class="page">
          <Notice tone="neutral" title="There is no page at this address">
            <a href="/">Open the overview</a> to find a cluster or a job.
          </Notice>
        </main>
      );
  }
}

render(<Page route={parseRoute(location.pathname)} />, document.getElementById("app") ?? document.body);
