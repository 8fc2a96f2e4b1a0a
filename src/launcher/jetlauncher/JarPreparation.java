package jetlauncher;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.serialization.impl.HeapData;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.config.ResourceType;
import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.impl.JobRepository;
import com.hazelcast.jet.impl.pipeline.PipelineImpl;
import com.hazelcast.spi.impl.SerializationServiceSupport;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import jetlauncher.program.ClassFields;
import jetlauncher.program.CompactClasses;
import jetlauncher.program.JarResources;
import jetlauncher.program.OrderedUpdates;
import jetlauncher.program.OwnPackages;
import jetlauncher.program.RestartRisks;
import jetlauncher.program.Risk;
import jetlauncher.program.StartRisks;
import jetlauncher.program.StateShape;

/** Does what the engine's client does to submit a job, except that it stages the request instead of sending it. */
final class JarPreparation {
    /** The request passes through the operator's memory. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private final JetInstance jet;
    private final JobJar jar;
    private final Options options;

    JarPreparation(JetInstance jet, JobJar jar, Options options) {
        this.jet = jet;
        this.jar = jar;
        this.options = options;
    }

    void stage(RecordedJob job) throws IOException, ReflectiveOperationException {
        Thread.currentThread().setContextClassLoader(jar.classLoader);
        String snapshotPlaceholder = UUID.randomUUID().toString();
        byte[] pipeline = serialize(job.definition, "pipeline");
        List<Risk> risks = new ArrayList<>(JobSettings.apply(job, options));
        JobConfig config = withResources(job).setInitialSnapshotName(snapshotPlaceholder);
        if (config.getProcessingGuarantee() != ProcessingGuarantee.NONE && OrderedUpdates.correct(job.definition))
            pipeline = serialize(job.definition, "pipeline");
        byte[] configBytes = serialize(config, "JobConfig");
        if (pipeline.length + configBytes.length > MAX_BYTES) {
            throw new Failure(
                    "The serialized pipeline and JobConfig have " + (pipeline.length + configBytes.length)
                            + " bytes, and the limit is 4 MiB. Load large data in the job, for example from a map or from the jar.");
        }
        requireReadableLambdas(pipeline);
        boolean hasXaSink = hasXaSink(job.definition, pipeline, config);
        boolean isInspected = Report.isInspected();
        Set<String> compactClasses =
                isInspected ? CompactClasses.of(job.definition, config, jar.classLoader) : Collections.emptySet();
        DAG dag = plan(job.definition);
        List<String> vertices = new ArrayList<>();
        dag.forEach(vertex -> vertices.add(vertex.getName()));
        Report report = new Report(vertices, config.getProcessingGuarantee(), config.getSnapshotIntervalMillis());
        if (!compactClasses.isEmpty()) report.with("compactClasses", compactClasses);
        String mainClass = jar.main.getDeclaringClass().getName();
        report.with("mainClass", mainClass);
        report.with("packages", OwnPackages.of(mainClass, jar.classPath));
        if (job.awaitedAt != null) report.with("mainEndedAt", job.awaitedAt);
        if (isInspected) {
            report.with("shape", StateShape.of(job.definition, new ClassFields(config, jar.classLoader)));
            risks.addAll(RestartRisks.of(
                    job.definition, config, jar.classLoader, new RunningCluster(jet, options.text("name"))));
        }
        report.withRisks(risks);
        report.withStartRisks(isInspected ? StartRisks.of(dag, config.getProcessingGuarantee()) : StartRisks.unknown());
        if (EngineInternals.snapshotsBeforeProcessing(config)) report.withFlag("initialSnapshot");
        if (hasXaSink) report.withFlag("xaSink");
        Set<String> skippingSources = isInspected ? KafkaOffsetReset.skippingSources(dag, jet) : Collections.emptySet();
        if (!skippingSources.isEmpty()) report.with("skippingSources", skippingSources);
        UploadCheck.requireRoom(config, options);
        Staging staging = new Staging(jet, options);
        staging.announceUpload(Util.idToString(job.id));
        upload(job.id, config);
        staging.putPart("pipeline", pipeline);
        // The operator inserts the snapshot's name between the two parts. A string begins with its length.
        int start = new String(configBytes, ISO_8859_1).indexOf(snapshotPlaceholder);
        staging.putPart("config-head", Arrays.copyOfRange(configBytes, 0, start - Integer.BYTES));
        int end = start + snapshotPlaceholder.length();
        staging.putPart("config-tail", Arrays.copyOfRange(configBytes, end, configBytes.length));
        staging.putReport(report.with("jobId", Util.idToString(job.id)).with("jarSha256", jar.sha256));
    }

    private JobConfig withResources(RecordedJob job) {
        JobConfig config = job.config;
        if (job.definition instanceof PipelineImpl) {
            // A job builder has already attached the pipeline's files.
            ((PipelineImpl) job.definition).attachedFiles().forEach((id, file) -> {
                if (!config.getResourceConfigs().containsKey(id)) config.attachAll(Collections.singletonMap(id, file));
            });
        }
        for (URL url : jar.classPath) {
            if (!hasJar(config, url)) config.addJar(url);
        }
        return config;
    }

    /** A sink can be renamed, so it is recognized by the name of its class in the serialized pipeline. */
    private boolean hasXaSink(Object definition, byte[] serialized, JobConfig config) {
        if (config.getProcessingGuarantee() != ProcessingGuarantee.EXACTLY_ONCE) return false;
        boolean isCompressed = options.has("enable-compression") && options.isTrue("enable-compression");
        byte[] plain = !isCompressed
                ? serialized
                : new DefaultSerializationServiceBuilder()
                        .build()
                        .toData(definition)
                        .toByteArray();
        String text = new String(plain, ISO_8859_1);
        return text.contains("WriteJdbcP") || text.contains("WriteJmsP");
    }

    private static boolean hasJar(JobConfig config, URL url) {
        return config.getResourceConfigs().values().stream()
                .filter(resource -> resource.getResourceType() == ResourceType.JAR)
                .anyMatch(resource -> resource.getUrl().getPath().equals(url.getPath()));
    }

    private byte[] serialize(Object object, String what) {
        try {
            SerializationServiceSupport client = (SerializationServiceSupport) jet.getHazelcastInstance();
            return client.getSerializationService().toData(object).toByteArray();
        } catch (RuntimeException e) {
            throw Failure.from("The " + what + " is not serializable", e);
        }
    }

    /** Other errors are left to the members, which have classes and serializers that this client may lack. */
    private void requireReadableLambdas(byte[] pipeline) {
        try {
            SerializationServiceSupport client = (SerializationServiceSupport) jet.getHazelcastInstance();
            client.getSerializationService().toObject(new HeapData(pipeline));
        } catch (RuntimeException | LinkageError e) {
            Failure failure = Failure.from("The members could not read the pipeline", e);
            if (failure.getMessage().contains("Invalid lambda deserialization")) throw failure;
        }
    }

    /** Call it after the pipeline is serialized, because planning changes the pipeline. */
    private static DAG plan(Object definition) {
        try {
            return definition instanceof DAG ? (DAG) definition : ((PipelineImpl) definition).toDag();
        } catch (RuntimeException e) {
            throw Failure.from("The pipeline is invalid", e);
        }
    }

    private void upload(long id, JobConfig config) {
        try {
            // Someone is waiting for an uploaded jar. Only the engine can store what the program has attached itself.
            if (options.has("upload") && config.getResourceConfigs().size() == jar.classPath.size()) {
                JarResources resources =
                        new JarResources(jet.getMap(JobRepository.RESOURCES_MAP_NAME_PREFIX + Util.idToString(id)));
                for (URL url : jar.classPath) resources.add(Files.readAllBytes(Paths.get(url.toURI())));
            } else {
                EngineInternals.uploadResources().invoke(jet, Long.valueOf(id), config);
            }
        } catch (ReflectiveOperationException | IOException | URISyntaxException e) {
            throw Failure.from("The job's jar and resources could not be uploaded", e);
        }
    }
}
