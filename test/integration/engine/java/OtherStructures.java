import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.test.TestSources;
import com.hazelcast.map.MapInterceptor;
import com.hazelcast.replicatedmap.impl.ReplicatedMapService;
import com.hazelcast.spi.impl.servicemanager.ServiceInfo;
import com.hazelcast.internal.services.RemoteService;

import java.io.Serializable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** What no archive saves: one of each, with something in it. */
final class OtherStructures {

    private OtherStructures() {
    }

    private static final class Interceptor implements MapInterceptor {
        @Override
        public Object interceptGet(Object value) {
            return null;
        }

        @Override
        public void afterGet(Object value) {
        }

        @Override
        public Object interceptPut(Object oldValue, Object newValue) {
            return null;
        }

        @Override
        public void afterPut(Object value) {
        }

        @Override
        public Object interceptRemove(Object removedValue) {
            return null;
        }

        @Override
        public void afterRemove(Object value) {
        }
    }

    static String hold(HazelcastInstance instance, String kind, String name) {
        switch (kind) {
            case "PNCounter":
                return String.valueOf(instance.getPNCounter(name).addAndGet(1_234));
            case "cardinalityEstimator":
                instance.getCardinalityEstimator(name).add("one");
                return "added";
            case "entryLock":
                instance.getMap(name).lock("one");
                return "locked";
            case "interceptor":
                return instance.getMap(name).addInterceptor(new Interceptor());
            case "executor":
                instance.getExecutorService(name).submit((java.util.concurrent.Callable<Void> & java.io.Serializable) () -> {
                    TimeUnit.HOURS.sleep(1);
                    return null;
                });
                return "submitted";
            case "durableExecutor":
                return String.valueOf(instance.getDurableExecutorService(name).submit(new Task()).getTaskId());
            case "scheduledExecutor":
                instance.getScheduledExecutorService(name).schedule(new Task(), 1, TimeUnit.HOURS);
                return "scheduled";
            case "atomicLong":
                return String.valueOf(instance.getCPSubsystem().getAtomicLong(name).addAndGet(7));
            case "atomicReference":
                instance.getCPSubsystem().getAtomicReference(name).set("one");
                return "set";
            case "countDownLatch":
                return String.valueOf(instance.getCPSubsystem().getCountDownLatch(name).trySetCount(2));
            case "semaphore":
                return String.valueOf(instance.getCPSubsystem().getSemaphore(name).init(2));
            case "lock":
                instance.getCPSubsystem().getLock(name).lock();
                return "locked";
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    /** Keeps only this member's own partitions of a replicated map, as on a member that has just joined. */
    static String lagBehind(HazelcastInstance instance, String name) {
        ReplicatedMapService service = ((HazelcastInstanceImpl) instance).node.getNodeEngine().getService(ReplicatedMapService.SERVICE_NAME);
        instance.getPartitionService().getPartitions().stream()
                .filter(partition -> !partition.getOwner().localMember())
                .forEach(partition -> service.getReplicatedRecordStore(name, true, partition.getPartitionId()).reset());
        return String.valueOf(instance.getReplicatedMap(name).size());
    }

    /** The engine's services that hold something by its name. */
    static String services(HazelcastInstance instance) {
        return ((HazelcastInstanceImpl) instance).node.getNodeEngine().getServiceInfos(RemoteService.class)
                .stream().map(ServiceInfo::getName).sorted().collect(Collectors.joining(" "));
    }

    /** By reflection: 4.x has none. */
    static String lightJob(JetInstance jet) throws Exception {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.itemStream(10)).withoutTimestamps().writeTo(Sinks.noop());
        Object job = JetInstance.class.getMethod("newLightJob", Pipeline.class).invoke(jet, pipeline);
        return String.valueOf(job.getClass().getMethod("getIdString").invoke(job));
    }

    private static final class Task implements Runnable, Serializable {
        @Override
        public void run() {
        }
    }
}
