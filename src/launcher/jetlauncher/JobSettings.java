package jetlauncher;

import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.DAG;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import jetlauncher.program.ConfigSetters;
import jetlauncher.program.JobInput;
import jetlauncher.program.Risk;

/** Decides each setting of a JAR's job. The manifest comes first, then the program, and then the operator's default. */
final class JobSettings {
    private JobSettings() {}

    /** Changes the job's configuration, and returns a finding if its guarantee is left undecided. */
    static List<Risk> apply(RecordedJob job, Options options) throws IOException, ReflectiveOperationException {
        JobConfig config =
                job.config.setName(options.text("name")).setMetricsEnabled(true).setSuspendOnFailure(true);
        if (options.has("snapshot-interval-seconds"))
            config.setSnapshotIntervalMillis(options.number("snapshot-interval-seconds") * 1_000L);
        if (options.has("split-brain-protection"))
            config.setSplitBrainProtection(options.isTrue("split-brain-protection"));
        if (options.has("guarantee")) config.setProcessingGuarantee(guarantee(options, "guarantee"));
        boolean hasGuarantee = config.getProcessingGuarantee() != ProcessingGuarantee.NONE;
        if (!hasGuarantee && (options.has("guarantee") || ConfigSetters.hasSetGuarantee(config)))
            return Collections.emptyList();
        JobInput input = JobInput.of(job.definition);
        if (input == JobInput.BATCH) return Collections.emptyList();
        if (input == JobInput.UNKNOWN && !hasGuarantee)
            return Collections.singletonList(JobInput.undecidedGuarantee((DAG) job.definition));
        if (!hasGuarantee) config.setProcessingGuarantee(guarantee(options, "default-guarantee"));
        boolean choseProtection = options.has("split-brain-protection") || ConfigSetters.hasSetProtection(config);
        if (!choseProtection && options.isTrue("default-split-brain-protection")) config.setSplitBrainProtection(true);
        return Collections.emptyList();
    }

    private static ProcessingGuarantee guarantee(Options options, String name) {
        return ProcessingGuarantee.valueOf(options.text(name));
    }
}
