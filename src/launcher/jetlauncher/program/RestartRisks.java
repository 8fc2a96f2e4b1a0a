package jetlauncher.program;

import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.impl.pipeline.transform.Transform;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.SlidingWindowDefinition;
import com.hazelcast.partition.PartitionAware;
import java.io.IOException;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/**
 * Finds the stages of a JAR's job whose results a restart or a restore can change. A new kind needs a line in one of the
 * {@code check} methods, its name in {@code findings.ts}, its text in {@code finding-kinds.ts}, and a row in {@code findings.md}.
 */
public final class RestartRisks {
    static final String KAFKA_SOURCE = "KafkaProcessors|StreamKafkaP";
    private static final String UNORDERED_CALLS = "AsyncTransformUsingServiceUnorderedP";
    private static final String UPDATING_SINK = "updateMapSupplier|updateMapProcessorFn|updateWithEntryProcessorFn";

    private final List<Risk> risks = new CopyOnWriteArrayList<>();

    /** What the findings need to know about the cluster. */
    public interface Cluster {
        boolean isOutputOfAnotherJob(String map);

        /** The section is {@code map} or {@code cache}. */
        default boolean hasDefaultJournal(String section, String name) throws Exception {
            return false;
        }
    }

    private RestartRisks() {}

    /** Inspects a job whose classes are those of the context class loader, without regard to other jobs. */
    public static List<Risk> of(Object pipelineOrDag, JobConfig config) {
        return of(pipelineOrDag, config, Thread.currentThread().getContextClassLoader(), map -> false);
    }

    /** Changes nothing and throws nothing. The stages' names are unique only if the pipeline has been planned. */
    public static List<Risk> of(Object pipelineOrDag, JobConfig config, ClassLoader program, Cluster cluster) {
        RestartRisks search = new RestartRisks();
        StateShape.withinLimit(() -> {
            List<Stage> stages = Stage.allOf(pipelineOrDag);
            for (Stage stage : stages) search.addSubject(stage, "SinkFunctionInJar", () -> functionInJar(stage));
            for (Stage stage : stages) {
                if (search.risks.stream().anyMatch(risk -> risk.kind.equals("ShadowedClass"))) break;
                search.addSubject(stage, "ShadowedClass", () -> shadowedClass(stage, program));
            }
            // A job without a guarantee is not expected to continue where it was.
            if (config.getProcessingGuarantee() == ProcessingGuarantee.NONE) return null;
            for (Stage stage : stages) {
                search.checkInput(stage);
                search.checkOutput(stage, stages, pipelineOrDag);
            }
            // These come last, because they wait for the program's code and for the cluster.
            for (Stage stage : stages) search.checkState(stage, pipelineOrDag, new ClassFields(config, program));
            for (Stage stage : stages) search.checkJournal(stage, cluster);
            if (config.getProcessingGuarantee() != ProcessingGuarantee.EXACTLY_ONCE) return null;
            for (Stage stage : stages) {
                search.add(
                        stage, "KafkaTransactionTimeout", () -> TransactionalSinks.outlastsKafkaTimeout(stage, config));
                search.add(
                        stage, "KafkaDefaultTimeout", () -> TransactionalSinks.needsAgentsKafkaTimeout(stage, config));
                search.add(stage, "JdbcWithoutXa", () -> TransactionalSinks.lacksXa(stage));
            }
            return null;
        });
        return new ArrayList<>(search.risks);
    }

    private void checkInput(Stage stage) {
        boolean readsInput = readsInput(stage);
        // The builder's constructor makes the default snapshot functions.
        addSubject(
                stage,
                "SourceWithoutSnapshot",
                () -> readsInput && stage.uses("SourceBuilder\\.new") ? stateBehind(stage) : null);
        add(
                stage,
                "SourceWithoutReplay",
                () -> stage.uses("StreamFilesP|streamFileProcessorFn|StreamSocketP|streamSocketProcessorFn"));
        add(stage, "NonDurableSubscription", () -> SourceDefaults.hasNonDurableSubscription(stage));
        add(stage, "RandomServerName", () -> SourceDefaults.hasRandomServerName(stage));
        add(stage, "BatchSourceInStream", () -> stage.is("BatchSource") && stage.feeds(RestartRisks::isInStream));
        add(
                stage,
                "IngestionTime",
                () -> readsInput && stage.uses("withIngestionTimestamps") && stage.feeds(next -> next.is("Window.*")));
        add(
                stage,
                "TimestampsAfterSource",
                () -> stage.is("Timestamp")
                        && stage.follows(RestartRisks::isPartitioned)
                        && stage.feeds(RestartRisks::dropsLateEvents));
    }

    private void checkOutput(Stage stage, List<Stage> stages, Object pipeline) {
        add(stage, "RepeatedUpdates", () -> stage.uses(UPDATING_SINK) && !keepsExtreme(stage));
        add(stage, "RepeatedItems", () -> stage.uses("WriteListPSupplier"));
        add(
                stage,
                "OvertakingUpdates",
                () -> !OrderedUpdates.parallelStagesBefore(stage, stages, (Pipeline) pipeline)
                        .isEmpty());
        add(stage, "UnorderedCalls", () -> stage.uses(UNORDERED_CALLS));
    }

    private void checkState(Stage stage, Object pipeline, ClassFields classes) {
        Object transform = stage.definition;
        if (!StateShape.isStateful(transform)) return;
        add(
                stage,
                "PartitionAwareKey",
                () -> StateShape.field(transform, "wDef") instanceof SlidingWindowDefinition
                        && PartitionAware.class.isAssignableFrom(StateShape.keyClass(transform)));
        add(stage, "TimeoutInBacklog", () -> hasTimeout(stage) && hasSeveralInputPaths(stage, (Pipeline) pipeline));
        addSubject(stage, "CollectionInKey", () -> classes.hashedCollection(StateShape.keyClass(transform)));
        addSubject(stage, "UnsupportedField", () -> classes.unsupportedField(StateShape.keyClass(transform)));
        addSubject(
                stage,
                "UnsupportedField",
                () -> classes.unsupportedField(StateShape.newState(transform).getClass()));
        addSubject(stage, "UnserializableState", () -> classes.unserializable(StateShape.newState(transform)));
        addSubject(stage, "TransientField", () -> classes.transientValue(StateShape.newState(transform)));
        addSubject(stage, "OrderedCollectionInState", () -> classes.orderedCollection(StateShape.newState(transform)));
    }

    private void checkJournal(Stage stage, Cluster cluster) {
        for (String section : Arrays.asList("map", "cache")) {
            String name = journal(stage, section);
            if (name == null) continue;
            addSubject(stage, "DefaultJournalCapacity", () -> cluster.hasDefaultJournal(section, name) ? name : null);
            addSubject(
                    stage,
                    "JournalOfAnotherJob",
                    () -> section.equals("map") && cluster.isOutputOfAnotherJob(name) ? name : null);
        }
    }

    /** The engine's test sources invent their items, so there is no input to miss or to catch up with. */
    private static boolean readsInput(Stage stage) {
        return stage.is("StreamSource") && !stage.uses("TestSources");
    }

    /** Returns a stateful stage that the source feeds, or an empty string. */
    private static String stateBehind(Stage source) {
        return source.later()
                .filter(stage -> StateShape.isStateful(stage.definition))
                .map(stage -> stage.name)
                .sorted()
                .findFirst()
                .orElse("");
    }

    private static boolean isInStream(Stage stage) {
        return stage.follows(source -> source.is("StreamSource"));
    }

    private static boolean isPartitioned(Stage source) {
        return source.uses("StreamEventJournalP|" + KAFKA_SOURCE);
    }

    private static boolean dropsLateEvents(Stage stage) {
        return hasTimeout(stage) || stage.is("Window.*");
    }

    private static boolean hasTimeout(Stage stage) {
        try {
            long timeout = (Long) StateShape.field(stage.definition, "ttl");
            return timeout > 0 && timeout < Long.MAX_VALUE;
        } catch (ReflectiveOperationException noTimeout) {
            return false;
        }
    }

    /** In a backlog, the events of one path run ahead of the watermark, which waits for the slowest path. */
    private static boolean hasSeveralInputPaths(Stage stage, Pipeline pipeline) {
        return stage.follows(RestartRisks::readsInput)
                && stage.follows(earlier -> isPartitioned(earlier)
                        || earlier.is("Merge|PartitionedProcessor")
                        || isRebalanced(earlier)
                        || earlier.uses(UNORDERED_CALLS)
                        || StateShape.isStateful(earlier.definition)
                        || (OrderedUpdates.isRoundRobin(earlier) && !pipeline.isPreserveOrder()));
    }

    private static boolean isRebalanced(Stage stage) {
        Transform transform = (Transform) stage.definition;
        return !transform.upstream().isEmpty() && transform.shouldRebalanceInput(0);
    }

    /** Merging a value twice does not change a maximum or a minimum. */
    private static boolean keepsExtreme(Stage sink) {
        return sink.parts.stream().anyMatch(part -> Stage.origin(part).matches("java\\.\\w+\\.\\w+\\.(max|min)"));
    }

    /** The sink sends its update function, but not its key function, to members that read it without the job's JAR. */
    private static String functionInJar(Stage sink) throws IOException {
        if (!sink.uses(UPDATING_SINK)) return null;
        for (Object function : sink.parts) {
            boolean isUpdate = function instanceof SerializedLambda
                    ? ((SerializedLambda) function)
                            .getFunctionalInterfaceClass()
                            .endsWith("/BiFunctionEx")
                    : function instanceof BiFunction;
            if (!isUpdate) continue;
            for (Object part : CompactClasses.reachable(function, any -> true)) {
                String name = part instanceof SerializedLambda
                        ? ((SerializedLambda) part).getCapturingClass().replace('/', '.')
                        : part.getClass().getName();
                try {
                    Class.forName(name, false, JobConfig.class.getClassLoader());
                } catch (ClassNotFoundException onlyInJar) {
                    return name;
                }
            }
        }
        return null;
    }

    /** Returns a class with a lambda of the stage, if the members' class path has another version of it than the JAR. */
    private static String shadowedClass(Stage stage, ClassLoader program) throws IOException {
        for (Object part : stage.parts) {
            if (!(part instanceof SerializedLambda) || !(program instanceof ProgramClassLoader)) continue;
            String name = ((SerializedLambda) part).getCapturingClass();
            if (!name.startsWith("com/hazelcast/") && ((ProgramClassLoader) program).isShadowed(name + ".class"))
                return name.replace('/', '.');
        }
        return null;
    }

    /** Returns the map or cache of this cluster whose journal the source reads, or null. */
    private static String journal(Stage source, String section) {
        return source.parts.stream()
                .filter(part -> Stage.origin(part).equals("com.hazelcast.jet.pipeline.Sources." + section + "Journal"))
                .map(lambda -> (String) ((SerializedLambda) lambda).getCapturedArg(0))
                .findFirst()
                .orElse(null);
    }

    private void add(Stage stage, String kind, Callable<Boolean> applies) {
        addSubject(stage, kind, () -> applies.call() ? "" : null);
    }

    /** The search returns null if the stage does not have the risk. */
    private void addSubject(Stage stage, String kind, Callable<String> search) {
        try {
            String subject = search.call();
            if (subject != null) risks.add(new Risk(stage.name, kind, subject));
        } catch (Exception | LinkageError unknown) {
            // The stage has no such part, or the program's code has failed. A warning is not worth a failed deployment.
        }
    }
}
