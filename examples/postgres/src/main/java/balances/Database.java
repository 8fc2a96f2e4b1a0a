package balances;

import com.hazelcast.jet.cdc.postgres.PostgresCdcSources;
import org.postgresql.xa.PGXADataSource;

import javax.sql.XADataSource;
import java.io.Serializable;

/** The connection settings that the source and the sink share. */
record Database(String host, int port, String name, String sslMode, String user, String password) implements Serializable {

    /** Call this from main, because members do not see the JetJob's variables. */
    static Database fromEnvironment() {
        String port = variable("PGPORT");
        if (!port.matches("\\d{1,5}")) {
            throw new IllegalArgumentException("PGPORT is \"" + port + "\"; a port number is needed");
        }
        return new Database(variable("PGHOST"), Integer.parseInt(port), variable("PGDATABASE"), variable("PGSSLMODE"),
                variable("PGUSER"), variable("PGPASSWORD"));
    }

    /** The source does not reconnect by itself. It fails the job, so the JetJob shows the error and is resumed later. */
    PostgresCdcSources.Builder changes(String sourceName) {
        return PostgresCdcSources.postgres(sourceName)
                .setDatabaseAddress(host)
                .setDatabasePort(port)
                .setDatabaseName(name)
                .setSslMode(sslMode)
                .setDatabaseUser(user)
                .setDatabasePassword(password);
    }

    XADataSource dataSource() {
        PGXADataSource source = new RevisionAwareDataSource();
        source.setServerNames(new String[] {host});
        source.setPortNumbers(new int[] {port});
        source.setDatabaseName(name);
        source.setSslMode(sslMode);
        source.setUser(user);
        source.setPassword(password);
        // Hazelcast cannot suspend or cancel a job while its sink waits for a lock or for a server that does not answer.
        source.setOptions("-c lock_timeout=30s");
        source.setSocketTimeout(60);
        return source;
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return user + "@" + host + ":" + port + "/" + name;
    }

    private static String variable(String name) {
        String value = System.getenv(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is not set; add it to spec.pod.env");
        }
        return value;
    }
}
