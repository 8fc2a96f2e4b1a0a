import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.sql.SqlResult;

import java.util.concurrent.TimeUnit;

/** Prints how many entries SQL and a key set find after all have expired, but before the engine's cleanup has run. */
public final class ExpiredRows {

    public static void main(String[] arguments) throws Exception {
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.internal.map.expiration.task.period.seconds", "3600");
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getJetConfig().setEnabled(true);
        HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
        try {
            member.getSql().executeUpdate("CREATE MAPPING sessions TYPE IMap OPTIONS ('keyFormat'='int', 'valueFormat'='int')");
            IMap<Integer, Integer> sessions = member.getMap("sessions");
            for (int key = 0; key < 100; key++) {
                sessions.set(key, key, 3, TimeUnit.SECONDS);
            }
            Thread.sleep(5_000);
            try (SqlResult rows = member.getSql().execute("SELECT COUNT(*) FROM sessions")) {
                System.out.println(rows.iterator().next().<Long>getObject(0) + " " + sessions.keySet().size());
            }
        } finally {
            member.getLifecycleService().terminate();
        }
    }
}
