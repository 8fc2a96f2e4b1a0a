import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.JobStatus;
import com.hazelcast.jet.pipeline.JournalInitialPosition;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;

import java.lang.reflect.Method;
import java.util.Arrays;

/** The commands of Shop that need Hazelcast 5. */
final class PlatformShop {

    /** It is not Serializable, so the engine stores it as Compact. */
    public record Customer(String name, int age) {
    }

    static Object execute(HazelcastInstance hz, String[] words) throws Exception {
        JobConfig config = new JobConfig().setName("totals").setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE).setSnapshotIntervalMillis(3_000);
        String name = words.length > 1 ? String.join(" ", Arrays.copyOfRange(words, 1, words.length)) : "totals";
        switch (words[0]) {
            case "fill-compact" -> hz.getMap("customers").set("ann", new Customer("Ann", 41));
            case "check-compact" -> Shop.require("customers", new Customer("Ann", 41).equals(hz.getMap("customers").get("ann")));
            case "submit", "submit-stateless" -> {
                Pipeline pipeline = Pipeline.create();
                pipeline.readFrom(Sources.mapJournal("days", JournalInitialPosition.START_FROM_OLDEST)).withoutTimestamps().writeTo(Sinks.noop());
                await(hz.getJet().newJob(pipeline, words[0].equals("submit") ? config : new JobConfig().setName("stateless")), JobStatus.RUNNING);
            }
            case "submit-kafka" -> {
                // The example's main method needs hz-cli.
                Method build = Class.forName("totals.TotalsJob").getDeclaredMethod("pipeline", String.class, String.class, String.class);
                build.setAccessible(true);
                config.addJar(words[1]).setName(String.join(" ", Arrays.copyOfRange(words, 4, words.length)));
                await(hz.getJet().newJob((Pipeline) build.invoke(null, words[2], words[3], "old"), config), JobStatus.RUNNING);
            }
            case "cancel-stateless" -> {
                hz.getJet().getJob("stateless").cancel();
                await(hz.getJet().getJob("stateless"), JobStatus.FAILED);
            }
            case "suspend" -> {
                hz.getJet().getJob(name).suspend();
                await(hz.getJet().getJob(name), JobStatus.SUSPENDED);
            }
            case "resume" -> {
                hz.getJet().getJob(name).resume();
                await(hz.getJet().getJob(name), JobStatus.RUNNING);
            }
            case "job" -> {
                return hz.getJet().getJob(name).getStatus();
            }
            default -> throw new IllegalArgumentException("no command " + words[0]);
        }
        return "done";
    }

    private static void await(Job job, JobStatus status) throws InterruptedException {
        for (JobStatus now = job.getStatus(); now != status; now = job.getStatus()) {
            if (now.isTerminal()) {
                job.join();
            }
            Thread.sleep(100);
        }
    }
}
