package jetagent.results;

import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.execution.InboundEdgeStream;
import com.hazelcast.jet.impl.execution.OutboundCollector;
import com.hazelcast.jet.impl.execution.OutboundEdgeStream;
import com.hazelcast.jet.impl.execution.ProcessorTasklet;
import com.hazelcast.jet.impl.execution.SnapshotContext;
import java.util.List;
import java.util.concurrent.ExecutorService;

/** The engine creates this in place of its own tasklet, so every processor of every job passes through it. */
public final class PatchingTasklet extends ProcessorTasklet {
    /** The launcher's ForcedSuspension finds a blocked JDBC sink through this name, and does not search superclasses. */
    final Processor processor;

    private final Processor.Context context;

    public PatchingTasklet(
            Processor.Context context,
            ExecutorService executor,
            SerializationService serialization,
            Processor processor,
            List<? extends InboundEdgeStream> inputs,
            List<? extends OutboundEdgeStream> outputs,
            SnapshotContext snapshots,
            OutboundCollector snapshotOutput,
            boolean isSource) {
        super(
                context,
                executor,
                serialization,
                ProcessorPatches.patch(processor, context),
                inputs,
                outputs,
                snapshots,
                snapshotOutput,
                isSource);
        this.processor = processor;
        this.context = context;
    }

    @Override
    public void init() {
        super.init();
        DetachedStart.applyTo(processor, context);
    }
}
