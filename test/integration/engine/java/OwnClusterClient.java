import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.test.TestSources;

/** A job that writes to its own cluster as a client, with the TLS properties that the manual gives. */
final class OwnClusterClient {
    private OwnClusterClient() {
    }

    /** Returns the number of entries that the job has written. */
    static String run(JetInstance jet, String address, String directory, String member) {
        ClientConfig client = new ClientConfig().setClusterName(jet.getHazelcastInstance().getConfig().getClusterName());
        client.getNetworkConfig().addAddress(address);
        client.setProperty("jetoperator.tls.directory", directory).setProperty("jetoperator.tls.member", member);
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.items(1, 2, 3)).writeTo(Sinks.remoteList("ownCluster", client));
        // A class gives the job a class loader of its own, through which the client must find the extension.
        jet.newJob(pipeline, new JobConfig().addClass(OwnClusterClient.class)).join();
        return String.valueOf(jet.getList("ownCluster").size());
    }
}
