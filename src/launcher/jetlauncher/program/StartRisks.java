package jetlauncher.program;

import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.DAG;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * Finds the vertices that matter if a job starts from a time, or beside the job whose state it has copied. The operator
 * knows how the job starts, and picks the kinds that apply (start-is-safe.ts).
 */
public final class StartRisks {
    /** This kind is no risk. A start from a time needs it. */
    public static final String KAFKA_SOURCE = "KafkaSource";

    public static final String PARTIAL_WINDOWS = "PartialWindows";
    public static final String SOURCE_WITHOUT_TIME = "SourceWithoutTime";
    public static final String SHARED_CONSUMER_GROUP = "SharedConsumerGroup";
    private static final String SHARED_INPUT = "SharedInput";
    private static final String SHARED_OUTPUT = "SharedOutput";

    private StartRisks() {}

    /** Throws nothing, because most starts do not depend on the result. */
    public static List<Risk> of(DAG dag, ProcessingGuarantee guarantee) {
        List<Risk> risks = new ArrayList<>();
        try {
            for (Stage stage : Stage.allOf(dag)) {
                boolean isSource = dag.getInboundEdges(stage.name).isEmpty();
                for (String kind : isSource ? kindsOfSource(stage) : kindsOfLaterStage(stage, guarantee)) {
                    risks.add(new Risk(stage.name, kind, ""));
                }
            }
            return risks;
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError unreadable) {
            return unknown();
        }
    }

    /** Stands for a program that was not inspected, about which the user is asked. */
    public static List<Risk> unknown() {
        return Arrays.asList(new Risk("*", KAFKA_SOURCE, ""), new Risk("*", "UncheckedStart", ""));
    }

    private static List<String> kindsOfSource(Stage source) {
        List<String> kinds = new ArrayList<>();
        if (source.uses(RestartRisks.KAFKA_SOURCE)) {
            kinds.add(KAFKA_SOURCE);
            if (source.parts.stream().anyMatch(StartRisks::mayNameGroup)) kinds.add(SHARED_CONSUMER_GROUP);
        } else if (!source.uses(JobInput.BATCH_SOURCES)) {
            kinds.add(SOURCE_WITHOUT_TIME);
        }
        if (source.uses("StreamJmsP|\\w*Cdc\\w*|\\w*KafkaConnect(P|Sources)")) kinds.add(SHARED_INPUT);
        return kinds;
    }

    /** The settings of a data connection are not known here. */
    private static boolean mayNameGroup(Object part) {
        return part instanceof Properties
                ? ((Properties) part).containsKey("group.id")
                : part.getClass().getName().endsWith(".DataConnectionRef");
    }

    private static List<String> kindsOfLaterStage(Stage stage, ProcessingGuarantee guarantee) {
        List<String> kinds = new ArrayList<>();
        // A window in two stages is named once.
        if (stage.uses("aggregateByKeyAndWindowP|aggregateToSessionWindowP") && !stage.name.endsWith("-prepare"))
            kinds.add(PARTIAL_WINDOWS);
        boolean mayUseXa = guarantee == ProcessingGuarantee.EXACTLY_ONCE && stage.uses("WriteJdbcP|WriteJmsP");
        if (mayUseXa || stage.uses("WriteFileP|writeFileProcessorFn")) kinds.add(SHARED_OUTPUT);
        return kinds;
    }
}
