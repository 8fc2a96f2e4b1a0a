import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.aggregate.AggregateOperations;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;

/** Starts a member, connects a client and runs a job, so that the JVM can record the classes that most tests load. */
public final class TrainingRun {

    private TrainingRun() {
    }

    public static void main(String[] args) {
        Hazelcast.newHazelcastInstance(Config.loadFromString("""
                hazelcast:
                  jet: {enabled: true}
                  properties: {hazelcast.phone.home.enabled: "false"}
                  network:
                    rest-api: {enabled: true}
                    join:
                      auto-detection: {enabled: false}
                      multicast: {enabled: false}
                """));
        ClientConfig clientConfig = new ClientConfig();
        clientConfig.getNetworkConfig().addAddress("127.0.0.1:5701").getAutoDetectionConfig().setEnabled(false);
        HazelcastInstance client = HazelcastClient.newHazelcastClient(clientConfig);
        client.getMap("input").put("key", "value");
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(Sources.map("input")).aggregate(AggregateOperations.counting()).writeTo(Sinks.list("output"));
        client.getJet().newJob(pipeline).join();
        client.shutdown();
        Hazelcast.shutdownAll();
    }
}
