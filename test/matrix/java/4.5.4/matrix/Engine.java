package matrix;

import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Jet;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.pipeline.Pipeline;

/** The calls that differ between Hazelcast Platform 5.x and Jet 4.5. */
final class Engine {

    private static volatile JetInstance client;

    private Engine() {
    }

    static HazelcastInstance connect(ClientConfig config) {
        client = Jet.newJetClient(config);
        return client.getHazelcastInstance();
    }

    static HazelcastInstance member(Processor.Context context) {
        return context.jetInstance().getHazelcastInstance();
    }

    static Job job(String name) {
        return client.getJob(name);
    }

    static void submit(Pipeline pipeline, JobConfig config) {
        client.newJob(pipeline, config);
    }

    static void submitFromLauncher(Pipeline pipeline, JobConfig config) {
        Jet.bootstrappedInstance().newJob(pipeline, config);
    }
}
