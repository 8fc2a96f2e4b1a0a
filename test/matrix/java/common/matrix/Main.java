package matrix;

import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonArray;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.internal.json.JsonValue;

import java.util.Scanner;

/** The matrix's client. It reads one JSON request from each line, and handles the requests concurrently. See java-client.ts. */
public final class Main {

    private static volatile HazelcastInstance client;
    private static volatile JsonObject connection;

    private Main() {
    }

    public static void main(String[] args) {
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            JsonObject request = Json.parse(input.nextLine()).asObject();
            new Thread(() -> respond(request)).start();
        }
        System.exit(0);
    }

    static HazelcastInstance client() {
        return client;
    }

    private static void respond(JsonObject request) {
        JsonObject response = new JsonObject().add("id", request.get("id"));
        try {
            response.add("result", handle(request));
        } catch (Throwable e) {
            response.add("error", e.toString());
        }
        System.out.println(response);
    }

    private static JsonValue handle(JsonObject request) throws Exception {
        String command = request.get("command").asString();
        switch (command) {
            case "features":
                return Json.array(EngineApi.features().toArray(new String[0]));
            case "rows":
                return describeRows();
            case "checkData":
                return Finding.of(() -> data(request).check(client, items(request))).toJson(data(request));
            case "checkJob":
                return check(job(request), request.get("passage").asString());
            case "jobStatus":
                return Json.value(String.valueOf(job(request).status()));
            default:
                execute(command, request);
                return Json.NULL;
        }
    }

    private static void execute(String command, JsonObject request) throws Exception {
        switch (command) {
            case "connect":
                connection = request;
                client = Engine.connect(newClientConfig());
                break;
            case "disconnect":
                client.shutdown();
                break;
            case "fill":
                data(request).fill(client, items(request));
                break;
            case "destroy":
                data(request).destroy(client);
                break;
            case "fillTables":
                LookupRows.fillTables(client);
                break;
            case "prepareJob":
                prepare(job(request));
                break;
            case "submitJob":
                job(request).submit(request.get("jar").asString(), request.getString("snapshot", null));
                break;
            case "suspendAndResume":
                job(request).suspendAndResume();
                break;
            default:
                throw new IllegalArgumentException("no command " + command);
        }
    }

    /** Jobs share their input, so only one at a time may create it. */
    private static synchronized void prepare(MatrixJob<?> job) {
        job.prepare();
    }

    static ClientConfig newClientConfig() {
        ClientConfig config = new ClientConfig().setClusterName(connection.get("clusterName").asString());
        config.getNetworkConfig().addAddress(connection.get("address").asString()).getAutoDetectionConfig().setEnabled(false);
        config.getConnectionStrategyConfig().getConnectionRetryConfig().setClusterConnectTimeoutMillis(120_000).setMaxBackoffMillis(1_000);
        return config;
    }

    private static JsonArray describeRows() {
        JsonArray rows = new JsonArray();
        for (Row row : Rows.ALL) {
            JsonObject description = new JsonObject().add("name", row.name).add("grows", row instanceof DataRow && ((DataRow<?>) row).grows());
            if (row.job != null) {
                description.add("job", row.job);
            }
            if (row instanceof DataRow) {
                description.add("item", ((DataRow<?>) row).item());
            }
            if (row instanceof SqlJob.Query) {
                description.add("select", ((SqlJob.Query) row).select);
            }
            rows.add(description);
        }
        return rows;
    }

    private static JsonArray check(MatrixJob<?> job, String passage) {
        JsonArray findings = new JsonArray();
        try {
            job.check(passage).forEach((row, finding) -> findings.add(finding.toJson(row)));
        } catch (Exception e) {
            job.rows.forEach(row -> findings.add(Finding.wrong(e.toString()).toJson(row)));
        }
        return findings;
    }

    private static DataRow<?> data(JsonObject request) {
        return (DataRow<?>) Rows.find(request.get("row").asString());
    }

    private static Items items(JsonObject request) {
        return new Items(request.get("from").asInt(), request.get("to").asInt(), request.get("bytes").asInt());
    }

    private static MatrixJob<?> job(JsonObject request) {
        return MatrixJob.of(request.get("name").asString(), Rows.named(request.get("rows").asString()));
    }
}
