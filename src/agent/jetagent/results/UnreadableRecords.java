package jetagent.results;

import static jetagent.common.Fields.field;

import com.hazelcast.function.FunctionEx;
import com.hazelcast.function.ToLongFunctionEx;
import com.hazelcast.jet.JetException;
import com.hazelcast.jet.core.Processor;
import java.util.function.ToLongFunction;

/**
 * Names the Kafka record on which a source's projection or timestamp function fails. For a deserializer, the client does that
 * itself. The name is a suppressed exception, because the engine decides by the error's class whether to restart the job.
 */
final class UnreadableRecords {
    /** The engine asks for a record's timestamp just after its projection. */
    private Object record;

    private UnreadableRecords() {}

    static void nameInErrors(Processor source) throws ReflectiveOperationException {
        PrivateField<FunctionEx<Object, Object>> projection = new PrivateField<>(source, "projectionFn");
        PrivateField<ToLongFunction<Object>> timestamp =
                new PrivateField<>(field(source, "eventTimeMapper"), "timestampFn");
        UnreadableRecords names = new UnreadableRecords();
        projection.set(names.inProjection(projection.get()));
        if (timestamp.get() != null) {
            timestamp.set(names.inTimestamp(timestamp.get()));
        }
    }

    private FunctionEx<Object, Object> inProjection(FunctionEx<Object, Object> project) {
        return next -> {
            record = next;
            try {
                return project.apply(next);
            } catch (Exception failure) {
                addNameTo(failure);
                throw failure;
            }
        };
    }

    private ToLongFunctionEx<Object> inTimestamp(ToLongFunction<Object> timestampOf) {
        return item -> {
            try {
                return timestampOf.applyAsLong(item);
            } catch (Exception failure) {
                addNameTo(failure);
                throw failure;
            }
        };
    }

    /** src/engine/jobs/summarize-job-failure.ts reads this text. */
    private void addNameTo(Exception failure) {
        try {
            JetException name = new JetException("Error reading the record for partition " + field(record, "topic")
                    + "-" + field(record, "partition") + " at offset " + field(record, "offset"));
            name.setStackTrace(new StackTraceElement[0]);
            failure.addSuppressed(name);
        } catch (ReflectiveOperationException unsupported) {
            // The job's own error matters more than its place.
        }
    }
}
