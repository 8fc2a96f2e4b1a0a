package balances;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.jet.cdc.ChangeRecord;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.StreamSource;

import java.util.Map;

/** Captures payments from PostgreSQL, and writes the balance after each payment to PostgreSQL exactly once. */
public final class BalancesJob {

    private BalancesJob() {
    }

    public static void main(String[] args) {
        if (args.length != 1) {
            throw new IllegalArgumentException("expected the argument LABEL, but got " + args.length + " arguments");
        }
        JobConfig config = new JobConfig().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline(Database.fromEnvironment(), args[0]), config);
    }

    /** An upgrade matches state to stages by name. All three stages have state, so never rename them. */
    private static Pipeline pipeline(Database database, String label) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(payments(database))
                .withoutTimestamps()
                .setName("read-payments")
                // A parallel stage between the source and this one would reorder the payments of an account.
                .groupingKey(change -> (String) change.value().toMap().get("account"))
                .mapStateful(Account::new, (account, name, change) -> {
                    Map<String, Object> row = change.value().toMap();
                    return account.add(name, bigint(row, "number"), bigint(row, "amount"));
                })
                .setName("balance-by-account")
                .writeTo(balances(database, label))
                .setName("write-balances");
        return pipeline;
    }

    private static StreamSource<ChangeRecord> payments(Database database) {
        return database.changes("payments")
                .setTableWhitelist("public.payments")
                .setLogicalDecodingPlugIn("pgoutput")
                .setReplicationSlotName("balances")
                .setPublicationName("balances")
                .setCustomProperty("publication.autocreate.mode", "disabled")
                // The position is saved under this name. The default is random, so each revision would start over.
                .setCustomProperty("database.server.name", "payments")
                // A job without state first reads the rows that already exist.
                .setCustomProperty("snapshot.select.statement.overrides", "public.payments")
                .setCustomProperty("snapshot.select.statement.overrides.public.payments",
                        "SELECT * FROM public.payments ORDER BY account, number")
                .build();
    }

    private static Sink<Account.Balance> balances(Database database, String label) {
        return Sinks.<Account.Balance>jdbcBuilder()
                .dataSourceSupplier(database::dataSource)
                .exactlyOnce(true)
                .updateQuery("INSERT INTO balances (account, number, balance, label) VALUES (?, ?, ?, ?)")
                .bindFn((statement, balance) -> {
                    statement.setString(1, balance.account());
                    statement.setLong(2, balance.number());
                    statement.setLong(3, balance.amount());
                    statement.setString(4, label);
                })
                .build();
    }

    private static long bigint(Map<String, Object> row, String column) {
        return ((Number) row.get(column)).longValue();
    }
}
