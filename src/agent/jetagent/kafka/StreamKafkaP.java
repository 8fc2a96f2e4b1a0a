package jetagent.kafka;

import com.hazelcast.jet.RestartableException;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.BroadcastKey;
import com.hazelcast.jet.core.Inbox;
import com.hazelcast.jet.core.Outbox;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.core.WatermarkPolicy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import jetagent.common.Duty;
import jetagent.common.PrivateField;
import jetagent.patching.FutureEvents;
import jetagent.patching.ProcessorPatch;

/** Gives a Kafka source its corrections, such as {@link KafkaCommits}, {@link KafkaPositions} and {@link KafkaWaits}. */
final class StreamKafkaP extends ProcessorPatch {
    private final KafkaSource source;
    private final KafkaCommits commits;
    private final KafkaOffsets offsets;
    /** Null without the duty. */
    private KafkaWaits waits;
    /** Null without the duty, or for a job without snapshots. */
    private KafkaPositions positions;

    /** Null without the duty. */
    private BadRecords badRecords;

    /** Null without the duty. */
    private KafkaProgress progress;

    private KafkaRequests requests;
    private RestartableException unreadRequests;
    private Context context;
    /** The real outbox, and not the one that the engine's processor gets. */
    private Outbox snapshot;

    private boolean hasEngineSaved;

    StreamKafkaP(Processor original, Context context) throws ReflectiveOperationException {
        super(original);
        source = new KafkaSource(original);
        commits = new KafkaCommits(source);
        offsets = new KafkaOffsets(source, context);
        try {
            requests = KafkaRequests.read(context);
        } catch (RestartableException unavailable) {
            // A failure of this constructor would let the source run without any correction.
            unreadRequests = unavailable;
        }
        try {
            if (context.processingGuarantee() != ProcessingGuarantee.NONE && Duty.KAFKA_ISOLATION.isEnabled()) {
                KafkaSettings.readCommittedByDefault(source, context);
            }
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger().warning("This source also reads the records of aborted transactions.", unsupported);
        }
    }

    @Override
    protected Outbox wrapOutbox(Outbox outbox) {
        snapshot = outbox;
        return new WithoutEnginesPositions(outbox);
    }

    @Override
    protected void initWrapper(Outbox outbox, Context context) {
        if (unreadRequests != null) {
            throw unreadRequests;
        }
        this.context = context;
        if (requests.resetsWatermarks()) {
            // The earlier records can no longer make an event late, so they must not be blamed for a later loss.
            KafkaReport.clear(context, "futureRecords");
        }
        waits = findWaits(context);
        LongPredicate isHarmless = ignoreFutureEvents(context);
        KafkaTopicIds topicIds = findTopicIds(context);
        if (context.snapshottingEnabled() && Duty.KAFKA_POSITIONS.isEnabled()) {
            KafkaSeek seek = requests.seek == null ? null : new KafkaSeek(requests.seek, source, offsets, context);
            KafkaReplay replay =
                    requests.replay == null ? null : new KafkaReplay(requests.replay, source, offsets, context);
            // If this job fails before its first snapshot, the next revision finds its start in the group.
            positions = new KafkaPositions(source, context, findGaps(topicIds, context), seek, replay, commits::commit);
        }
        try {
            if (context.snapshottingEnabled() && Duty.KAFKA_COMMITS.isEnabled()) {
                commits.replaceAutomaticCommits(context);
            }
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger().warning("This source commits records that no snapshot holds.", unsupported);
        }
        try {
            if (Duty.KAFKA_SEEK.isEnabled()) {
                badRecords = new BadRecords(source, topicIds, requests, isHarmless, context);
                progress = topicIds == null ? null : new KafkaProgress(source, topicIds, positions, context);
            }
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger().warning("This source can neither name nor skip a bad record.", unsupported);
        }
    }

    private KafkaWaits findWaits(Context context) {
        try {
            return Duty.KAFKA_WATERMARKS.isEnabled() ? new KafkaWaits(source, offsets, context) : null;
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger().warning("This source can take a partition with unread records for idle.", unsupported);
            return null;
        }
    }

    /** Returns the test for the timestamps that leave the watermark alone. */
    private LongPredicate ignoreFutureEvents(Context context) {
        try {
            PrivateField<Supplier<WatermarkPolicy>> newPolicy =
                    new PrivateField<>(source.eventTimes(), "newWmPolicyFn");
            PrivateField<Long> watermark = new PrivateField<>(source.eventTimes(), "topObservedWm");
            Supplier<WatermarkPolicy> original = newPolicy.get();
            if (Duty.KAFKA_WATERMARKS.isEnabled() && FutureEvents.followsEvents(original)) {
                FutureEvents events = new FutureEvents(System::currentTimeMillis, watermark::get);
                newPolicy.set(() -> events.guard(original.get()));
                return events::wouldIgnore;
            }
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger()
                    .warning("One record from the future can close all windows behind this source.", unsupported);
        }
        return timestamp -> false;
    }

    private KafkaTopicIds findTopicIds(Context context) {
        try {
            return new KafkaTopicIds(source);
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger().warning("This source notices neither deleted records nor a recreated topic.", unsupported);
            return null;
        }
    }

    private KafkaGaps findGaps(KafkaTopicIds topicIds, Context context) {
        try {
            return Duty.KAFKA_GAPS.isEnabled() && topicIds != null ? new KafkaGaps(source, topicIds, context) : null;
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            context.logger().warning("This source does not notice if Kafka deletes unread records.", unsupported);
            return null;
        }
    }

    @Override
    public boolean complete() {
        boolean isWaiting = waits != null && waits.awaitsPartitions();
        if (positions != null) {
            positions.update(Duration.ZERO);
        }
        if (progress != null) {
            progress.reportIfDue();
        }
        try {
            return (waits == null || waits.checkIfDue()) && !isWaiting && super.complete();
        } catch (RuntimeException failure) {
            if (badRecords != null && badRecords.skipIfListed(failure)) {
                return false;
            }
            throw failure;
        } finally {
            reportSkipped();
        }
    }

    private void reportSkipped() {
        if (badRecords != null) {
            badRecords.reportSkipped();
        }
    }

    @Override
    public boolean saveToSnapshot() {
        if (positions == null) {
            return super.saveToSnapshot();
        }
        if (!hasEngineSaved) {
            if (!positions.awaitPositionsOnce() || !super.saveToSnapshot()) {
                return false;
            }
            positions.beginSaving();
        }
        hasEngineSaved = !positions.saveTo(snapshot);
        return !hasEngineSaved;
    }

    @Override
    public boolean snapshotCommitPrepare() {
        commits.prepare();
        reportSkipped();
        return super.snapshotCommitPrepare();
    }

    @Override
    public boolean snapshotCommitFinish(boolean success) {
        if (success) {
            commits.commitPrepared();
        }
        if (success && positions != null) {
            positions.snapshotCompleted();
        }
        return super.snapshotCommitFinish(success);
    }

    /** The report must not hold up a restart, which may be due to a lost member. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public void close() throws Exception {
        try {
            if (progress != null) {
                progress.reportEnd();
            }
            List<String> ranges = positions == null ? Collections.emptyList() : positions.describeReadSinceSnapshot();
            if (badRecords != null && !ranges.isEmpty()) {
                String execution = Util.idToString(context.executionId());
                KafkaReport.inBackground(() -> KafkaReport.add(context, "readSinceSnapshot", execution, ranges));
            }
            if (waits != null) {
                waits.close();
            }
            offsets.close();
        } finally {
            super.close();
        }
    }

    @Override
    public void restoreFromSnapshot(Inbox inbox) {
        if (positions != null) {
            positions.noteRestored(inbox);
        }
        super.restoreFromSnapshot(inbox);
    }

    /** {@link KafkaPositions} saves every position itself, and has its own partition counts. */
    private final class WithoutEnginesPositions implements Outbox {
        private final Outbox outbox;

        WithoutEnginesPositions(Outbox outbox) {
            this.outbox = outbox;
        }

        @Override
        @SuppressWarnings("unchecked")
        public boolean offerToSnapshot(Object key, Object value) {
            if (positions == null) {
                return outbox.offerToSnapshot(key, value);
            }
            boolean isCounts = KafkaPositions.PARTITION_COUNTS.equals(((BroadcastKey<?>) key).key());
            return !isCounts || outbox.offerToSnapshot(key, positions.initialCounts(((Map<String, ?>) value).keySet()));
        }

        @Override
        public int bucketCount() {
            return outbox.bucketCount();
        }

        @Override
        public boolean offer(Object item) {
            return outbox.offer(item);
        }

        @Override
        public boolean offer(int ordinal, Object item) {
            return outbox.offer(ordinal, item);
        }

        @Override
        public boolean offer(int[] ordinals, Object item) {
            return outbox.offer(ordinals, item);
        }

        @Override
        public boolean hasUnfinishedItem() {
            return outbox.hasUnfinishedItem();
        }
    }
}
