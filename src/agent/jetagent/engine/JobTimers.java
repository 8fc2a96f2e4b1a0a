package jetagent.engine;

import static jetagent.common.Fields.field;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.impl.NodeEngineImpl;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/**
 * Finds the timers with which the master starts jobs. Each is a future that runs at most once, so running it early
 * replaces the engine's attempt and adds none.
 */
public final class JobTimers {
    /** Stands for the scan in which a new master discovers its jobs. No job has this ID. */
    public static final long SCAN = -1;

    private static final Class<?> ADAPTER = Executors.callable(() -> {}).getClass();

    private final Object coordinator;
    private final Method shouldStartJobs;
    private final ScheduledThreadPoolExecutor scheduler;
    private final Executor coordinatorThreads;

    public JobTimers(HazelcastInstance member, Instrumentation instrumentation) throws ReflectiveOperationException {
        Object jet = MemberInternals.jetServiceOf(member);
        coordinator = jet.getClass().getMethod("getJobCoordinationService").invoke(jet);
        shouldStartJobs = coordinator.getClass().getDeclaredMethod("shouldStartJobs");
        shouldStartJobs.setAccessible(true);
        NodeEngineImpl engine = MemberInternals.engineOf(member);
        scheduler = (ScheduledThreadPoolExecutor) field(engine.getExecutionService(), "scheduledExecutorService");
        coordinatorThreads = engine.getExecutionService().getExecutor("jet:coordinator");
        openFutures(instrumentation);
    }

    /**
     * Returns the pending timers by job ID. The coordinator's lambdas have no names, so they are recognized by what
     * they capture. A job's timeout captures the same as its restart, but does not use the coordinator's threads.
     */
    public Map<Long, Runnable> pending() throws ReflectiveOperationException {
        Map<Long, Runnable> timers = new HashMap<>();
        Field callable = FutureTask.class.getDeclaredField("callable");
        callable.setAccessible(true);
        for (Runnable timer : scheduler.getQueue()) {
            Object adapter = timer instanceof FutureTask ? callable.get(timer) : null;
            Object task = ADAPTER.isInstance(adapter) ? field(adapter, "task") : null;
            if (task == null || !task.getClass().getName().endsWith(".DelegatingTaskDecorator")) {
                continue;
            }
            Object action = field(task, "runnable");
            if (!action.getClass().getName().startsWith("com.hazelcast.jet.impl.JobCoordinationService$$Lambda")) {
                continue;
            }
            Field[] captured = action.getClass().getDeclaredFields();
            if (captured.length == 1) {
                timers.put(SCAN, timer);
            } else if (capturesJobId(captured) && field(task, "executor") == coordinatorThreads) {
                timers.put((Long) field(action, captured[1].getName()), timer);
            }
        }
        return timers;
    }

    private static boolean capturesJobId(Field[] captured) {
        return captured.length == 2
                && captured[0].getType().getName().endsWith(".JobCoordinationService")
                && captured[1].getType() == long.class;
    }

    /** Whether this master has discovered its jobs. */
    public boolean hasScanned() throws ReflectiveOperationException {
        return (Boolean) field(coordinator, "jobsScanned");
    }

    /** The engine's own check, which each timer repeats. */
    public boolean mayStartJobs() throws ReflectiveOperationException {
        return (Boolean) shouldStartJobs.invoke(coordinator);
    }

    /** Replaces the timer that restarts the jobs after a join. The new one does nothing if they use all members by then. */
    public void postponeScaleUp(long atLeastMillis) throws ReflectiveOperationException {
        long configuredMillis = (Long) field(field(coordinator, "config"), "scaleUpDelayMillis");
        Method schedule = coordinator.getClass().getDeclaredMethod("scheduleScaleUp", long.class);
        schedule.setAccessible(true);
        schedule.invoke(coordinator, Math.max(configuredMillis, atLeastMillis));
    }

    /** Has the effect of {@code --add-opens}, with which Java 8 would not start. */
    private static void openFutures(Instrumentation instrumentation) throws ReflectiveOperationException {
        if ("1.8".equals(System.getProperty("java.specification.version"))) {
            return;
        }
        Object base = Class.class.getMethod("getModule").invoke(FutureTask.class);
        Object own = Class.class.getMethod("getModule").invoke(JobTimers.class);
        Map<?, ?> opens = Collections.singletonMap("java.util.concurrent", Collections.singleton(own));
        Set<?> none = Collections.emptySet();
        Instrumentation.class
                .getMethod("redefineModule", base.getClass(), Set.class, Map.class, Map.class, Set.class, Map.class)
                .invoke(instrumentation, base, none, Collections.emptyMap(), opens, none, Collections.emptyMap());
    }
}
