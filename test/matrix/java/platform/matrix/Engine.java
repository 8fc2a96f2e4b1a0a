package matrix;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.pipeline.Pipeline;

/** The calls that differ between Hazelcast Platform 5.x and Jet 4.5. */
final class Engine {

    private Engine() {
    }

    static HazelcastInstance connect(ClientConfig config) {
        return HazelcastClient.newHazelcastClient(config);
    }

    static HazelcastInstance member(Processor.Context context) {
        return context.hazelcastInstance();
    }

    static Job job(String name) {
        return Main.client().getJet().getJob(name);
    }

    static void submit(Pipeline pipeline, JobConfig config) {
        Main.client().getJet().newJob(pipeline, config);
    }

    static void submitFromLauncher(Pipeline pipeline, JobConfig config) {
        Hazelcast.bootstrappedInstance().getJet().newJob(pipeline, config);
    }
}
