package jetlauncher;

import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.impl.JobRecord;
import com.hazelcast.sql.HazelcastSqlException;
import com.hazelcast.version.MemberVersion;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import jetlauncher.program.ProcessText;
import jetlauncher.program.StartRisks;

/** Creates the mappings of an SQL job and checks its statement. The constructor's checks need no cluster. */
final class SqlPreparation {
    private static final String STATEMENT_FIELD = "spec.sql.statement";
    private static final int DEFAULT_INTERVAL_SECONDS = 10;
    /** The engine's codes for a lost connection, a changed partition table and a changed member list. */
    private static final List<Integer> CONNECTION_ERRORS = Arrays.asList(1001, 1005, 1011);

    private final Options options;
    /** The expanded statements, by their path in the JetJob. */
    private final Map<String, String> mappings = new LinkedHashMap<>();

    SqlPreparation(Options options) {
        this.options = options;
        // Before 5.4, the job list has no statements, so the operator could not recognize its own job.
        if (MemberVersion.of(BuildInfoProvider.getBuildInfo().getVersion()).compareTo(MemberVersion.of(5, 4, 0)) < 0) {
            throw new Failure("spec.sql needs Hazelcast 5.4 or later. Upgrade the cluster, or use spec.jar.");
        }
        List<String> variables = options.all("variable");
        for (String text : options.all("mapping")) {
            SqlText mapping = new SqlText("spec.sql.mappings[" + mappings.size() + "]", text);
            mapping.requireOne(
                    "CREATE OR REPLACE (EXTERNAL|MAPPING|VIEW|TYPE|DATA)",
                    "CREATE OR REPLACE and define a mapping, view, type or data connection");
            mappings.put(
                    mapping.field,
                    mapping.expand(name -> variables.contains(name) ? ProcessText.variable(name) : null));
        }
        new SqlText(STATEMENT_FIELD, options.text("statement"))
                .requireOne("(SINK|INSERT) INTO", "SINK INTO or INSERT INTO");
    }

    void stage(JetInstance jet) throws InterruptedException, ReflectiveOperationException {
        mappings.forEach((field, mapping) -> execute(jet, field, mapping));
        SqlDryRun dryRun = new SqlDryRun(jet, options.text("name") + SqlDryRun.NAME_SUFFIX);
        JobRecord record =
                dryRun.plan(options.text("statement"), statement -> execute(jet, STATEMENT_FIELD, statement));
        StoredPlan plan = new StoredPlan(record);
        ProcessingGuarantee guarantee = EngineInternals.isBatchSql(record.getConfig())
                ? batchGuarantee()
                : guaranteeOr(ProcessingGuarantee.EXACTLY_ONCE);
        int seconds = options.has("snapshot-interval-seconds")
                ? options.number("snapshot-interval-seconds")
                : DEFAULT_INTERVAL_SECONDS;
        Report report = new Report(plan.vertices, guarantee, seconds * 1_000L).with("sqlState", plan.kindsOfState());
        if (guarantee != ProcessingGuarantee.NONE && Report.isInspected()) report.withRisks(plan.sqlRisks());
        report.withStartRisks(Report.isInspected() ? plan.startRisks() : StartRisks.unknown());
        new Staging(jet, options).putReport(report);
    }

    private ProcessingGuarantee guaranteeOr(ProcessingGuarantee fallback) {
        return options.has("guarantee") ? ProcessingGuarantee.valueOf(options.text("guarantee")) : fallback;
    }

    private ProcessingGuarantee batchGuarantee() {
        if (guaranteeOr(ProcessingGuarantee.NONE) == ProcessingGuarantee.NONE) return ProcessingGuarantee.NONE;
        throw new Failure(STATEMENT_FIELD + " reads no stream, so Hazelcast cannot run it with the guarantee "
                + options.text("guarantee") + ". Remove spec.config.processingGuarantee, or set it to None.");
    }

    private static void execute(JetInstance jet, String field, String statement) {
        try {
            jet.getHazelcastInstance().getSql().execute(statement).close();
        } catch (HazelcastSqlException e) {
            String reason =
                    field.equals(STATEMENT_FIELD) ? SqlDryRun.withOriginalLines(e.getMessage()) : e.getMessage();
            if (CONNECTION_ERRORS.contains(e.getCode()))
                throw Failure.unavailable(field + " was interrupted: " + reason, e);
            throw Failure.withMessage(field + " was rejected: " + reason, e);
        }
    }
}
