import { VizLegendOptionsBuilder } from "@grafana/grafana-foundation-sdk/common";
import {
  DashboardBuilder,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
} from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder } from "@grafana/grafana-foundation-sdk/prometheus";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import { PanelBuilder as TimeSeriesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import type { Output } from "./output.ts";

/**
 * The chart's Grafana dashboard. The builders are typed from Grafana's own schema, and a test runs each query against a
 * real Prometheus.
 */
export const dashboardOutputs: readonly Output[] = [
  {
    file: "charts/jet-operator/dashboards/jet-operator.json",
    content: () => `${JSON.stringify(dashboard(), undefined, 2)}\n`,
  },
];

const source = { type: "prometheus", uid: "$datasource" };
const clusterSelector = 'namespace=~"$namespace",name=~"$cluster"';
const jobSelector = 'namespace=~"$namespace",jetcluster=~"$cluster"';
const memberSelector = 'namespace=~"$namespace",jet_operator_io_cluster=~"$cluster"';

interface Query {
  readonly expr: string;
  readonly legend?: string;
}

interface Chart {
  readonly title: string;
  readonly about: string;
  readonly queries: readonly Query[];
  readonly unit?: string;
}

const objectLegend = "{{namespace}}/{{name}}";

const overview: readonly Chart[] = [
  {
    title: "Clusters",
    about: "JetClusters that the operator manages.",
    queries: [{ expr: `count(jetcluster_info{${clusterSelector}})` }],
  },
  {
    title: "Not Ready",
    about: "Clusters whose Ready condition is not True. Run kubectl get jetclusters to see the reason.",
    queries: [
      { expr: `count(jetcluster_condition{condition="Ready",status!="True",${clusterSelector}} == 1) or vector(0)` },
    ],
  },
  {
    title: "Split or without quorum",
    about: "Clusters whose members disagree about the member list, or whose largest group has no quorum.",
    queries: [
      {
        expr: `count(jetcluster_views{${clusterSelector}} > 1 or jetcluster_quorum_margin{${clusterSelector}} < 0) or vector(0)`,
      },
    ],
  },
  {
    title: "Jobs not running",
    about: "Active streaming jobs whose status is not RUNNING.",
    queries: [{ expr: `sum(jetcluster_jobs{status!="RUNNING",${clusterSelector}}) or vector(0)` }],
  },
];

const clusterCharts: readonly Chart[] = [
  {
    title: "Ready and desired members",
    about: "If the two differ for long, check status.blockedBy.",
    queries: [
      { expr: `jetcluster_members_ready{${clusterSelector}}`, legend: `${objectLegend} ready` },
      { expr: `jetcluster_members_wanted{${clusterSelector}}`, legend: `${objectLegend} wanted` },
    ],
  },
  {
    title: "Quorum margin",
    about: "How many members can fail before jobs can no longer be resumed. Below 0, the quorum is lost.",
    queries: [{ expr: `jetcluster_quorum_margin{${clusterSelector}}`, legend: objectLegend }],
  },
  {
    title: "Jobs by status",
    about: "Active streaming jobs.",
    queries: [{ expr: `sum by (status) (jetcluster_jobs{${clusterSelector}})`, legend: "{{status}}" }],
  },
  {
    title: "Size of the last snapshots",
    about: "The size of the latest job snapshots in each cluster, from the engine's own metrics.",
    unit: "bytes",
    queries: [
      {
        expr: `sum by (namespace, jet_operator_io_cluster) (com_hazelcast_jet_Metrics_snapshotBytes{${memberSelector}})`,
        legend: "{{namespace}}/{{jet_operator_io_cluster}}",
      },
    ],
  },
  {
    title: "Age of the newest archive",
    about: "An archive is saved only when all members stop or restart together.",
    unit: "s",
    queries: [
      { expr: `time() - jetcluster_archive_saved_timestamp_seconds{${clusterSelector}}`, legend: objectLegend },
    ],
  },
  {
    title: "Heap used by members",
    about: "The share of the maximum JVM heap that is in use.",
    unit: "percentunit",
    queries: [
      {
        expr: `com_hazelcast_Metrics_usedHeap{${memberSelector}} / com_hazelcast_Metrics_maxHeap{${memberSelector}}`,
        legend: "{{pod}}",
      },
      {
        expr: `jetcluster_member_heap_used_bytes{${clusterSelector}} / jetcluster_member_heap_max_bytes{${clusterSelector}}`,
        legend: "{{member}} without garbage",
      },
    ],
  },
];

const loadCharts: readonly Chart[] = [
  {
    title: "Throughput",
    about: "Items per second that leave each job's sources.",
    queries: [{ expr: `jetcluster_job_items_per_second{${clusterSelector}}`, legend: `${objectLegend} {{job}}` }],
  },
  {
    title: "Queue fill",
    about: "The input queues of each job's fullest processor. Above 80%, a stage is slower than its input.",
    unit: "percentunit",
    queries: [{ expr: `jetcluster_job_queue_fill_ratio{${clusterSelector}}`, legend: `${objectLegend} {{job}}` }],
  },
  {
    title: "Watermark lag",
    about: "A job whose lag keeps growing is falling behind. Run kubectl jet jobs to see its slow stage.",
    unit: "s",
    queries: [{ expr: `jetcluster_job_watermark_lag_seconds{${clusterSelector}}`, legend: `${objectLegend} {{job}}` }],
  },
  {
    title: "Kafka lag",
    about: "The records that each Kafka source has yet to fetch.",
    queries: [
      { expr: `jetcluster_job_kafka_lag_records{${clusterSelector}}`, legend: `${objectLegend} {{job}} {{source}}` },
    ],
  },
];

const jobCharts: readonly Chart[] = [
  {
    title: "JetJobs by phase",
    about: "Run kubectl get jetjobs to see which job is in which phase.",
    queries: [{ expr: `sum by (phase) (jetjob_phase{${jobSelector}} == 1)`, legend: "{{phase}}" }],
  },
  {
    title: "Revision",
    about: "A step marks an upgrade or a rollback.",
    queries: [{ expr: `jetjob_revision{${jobSelector}}`, legend: objectLegend }],
  },
  {
    title: "Restarts",
    about: "How often the operator has resumed the current revision after a failure.",
    queries: [{ expr: `jetjob_restarts{${jobSelector}}`, legend: objectLegend }],
  },
  {
    title: "Items read per second",
    about: "The items that leave each job's sources.",
    queries: [{ expr: `rate(jetjob_items_in{${jobSelector}}[5m])`, legend: objectLegend }],
  },
  {
    title: "Items written per second",
    about: "The items that reach each job's sinks.",
    queries: [{ expr: `rate(jetjob_items_out{${jobSelector}}[5m])`, legend: objectLegend }],
  },
  {
    title: "Late events",
    about: "The events that each job has dropped since it last started. Its results lack them.",
    queries: [{ expr: `jetjob_late_events{${jobSelector}}`, legend: objectLegend }],
  },
  {
    title: "Age of the last snapshot",
    about: "After a failure, a job repeats the work of this period.",
    unit: "s",
    queries: [{ expr: `time() - jetjob_last_snapshot_timestamp_seconds{${jobSelector}}`, legend: objectLegend }],
  },
  {
    title: "Snapshot size",
    about: "An upgrade copies the last snapshot while the job is suspended, so larger state means a longer pause.",
    unit: "bytes",
    queries: [{ expr: `jetjob_last_snapshot_bytes{${jobSelector}}`, legend: objectLegend }],
  },
  {
    title: "Snapshot duration",
    about: "The duration grows with the state, and when a stage cannot keep up with its input.",
    unit: "s",
    queries: [{ expr: `jetjob_last_snapshot_duration_seconds{${jobSelector}}`, legend: objectLegend }],
  },
];

const operatorCharts: readonly Chart[] = [
  {
    title: "Reconciles",
    about: "Reconciles by result. The error rate should stay at 0.",
    unit: "ops",
    queries: [
      {
        expr: 'sum by (result) (rate(controller_runtime_reconcile_total{controller=~"jetcluster|jetjob"}[$__rate_interval]))',
        legend: "{{result}}",
      },
    ],
  },
  {
    title: "Reconcile duration, 99th percentile",
    about: "Growing: the API server or members answer slowly.",
    unit: "s",
    queries: [
      {
        expr:
          "histogram_quantile(0.99, " +
          "sum by (le) " +
          '(rate(controller_runtime_reconcile_time_seconds_bucket{controller=~"jetcluster|jetjob"}[$__rate_interval])))',
      },
    ],
  },
  {
    title: "Queue",
    about: "Clusters and jobs that wait to be reconciled.",
    queries: [{ expr: 'workqueue_depth{name=~"jetcluster|jetjob"}', legend: "{{pod}} {{name}}" }],
  },
  {
    title: "Requests to the API server",
    about: "Requests by response code.",
    unit: "reqps",
    queries: [{ expr: "sum by (code) (rate(rest_client_requests_total[$__rate_interval]))", legend: "{{code}}" }],
  },
  {
    title: "Memory of the operator",
    about: "Resident.",
    unit: "bytes",
    queries: [{ expr: "process_resident_memory_bytes and on (pod) jet_operator_build_info", legend: "{{pod}}" }],
  },
  {
    title: "Event loop lag, 99th percentile",
    about: "Should stay below 1 s.",
    unit: "s",
    queries: [{ expr: "nodejs_eventloop_lag_p99_seconds and on (pod) jet_operator_build_info", legend: "{{pod}}" }],
  },
];

const queryTarget = ({ expr, legend = "" }: Query) => new DataqueryBuilder().expr(expr).legendFormat(legend);

function stat({ title, about, queries }: Chart) {
  const panel = new StatBuilder().title(title).description(about).datasource(source).height(4).span(6);
  for (const query of queries) panel.withTarget(queryTarget(query));
  return panel;
}

function timeSeries({ title, about, queries, unit = "short" }: Chart) {
  const panel = new TimeSeriesBuilder().title(title).description(about).datasource(source).unit(unit).height(8).span(8);
  panel.legend(new VizLegendOptionsBuilder().showLegend(true));
  for (const query of queries) panel.withTarget(queryTarget(query));
  return panel;
}

function labelValues(name: string, label: string, query: string) {
  const values = new QueryVariableBuilder(name).label(label).datasource(source).query(query);
  return values.refresh(2).includeAll(true).multi(true).allValue(".*").current({ text: "All", value: "$__all" });
}

function dashboard() {
  const builder = new DashboardBuilder("Hazelcast Jet clusters")
    .uid("jet-operator")
    .description("JetClusters, their JetJobs, and the operator that manages them.")
    .tags(["hazelcast", "jet-operator"])
    .time({ from: "now-3h", to: "now" })
    .refresh("1m")
    .withVariable(new DatasourceVariableBuilder("datasource").label("Prometheus").type("prometheus"))
    .withVariable(labelValues("namespace", "Namespace", "label_values(jetcluster_info, namespace)"))
    .withVariable(labelValues("cluster", "Cluster", 'label_values(jetcluster_info{namespace=~"$namespace"}, name)'));
  for (const chart of overview) builder.withPanel(stat(chart));
  builder.withRow(new RowBuilder("Clusters"));
  for (const chart of clusterCharts) builder.withPanel(timeSeries(chart));
  builder.withRow(new RowBuilder("Load of jobs (needs spec.monitoring.loadSignals)"));
  for (const chart of loadCharts) builder.withPanel(timeSeries(chart));
  builder.withRow(new RowBuilder("JetJobs"));
  for (const chart of jobCharts) builder.withPanel(timeSeries(chart));
  builder.withRow(new RowBuilder("Operator"));
  for (const chart of operatorCharts) builder.withPanel(timeSeries(chart));
  return builder.build();
}
