package jetlauncher;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.Observable;
import com.hazelcast.jet.config.JetConfig;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.impl.AbstractJetInstance;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.logging.ILogger;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import javax.security.auth.Subject;

/**
 * The Jet instance that the user's program sees. It records a job instead of starting it. It lists no jobs, so that a
 * program which cancels its previous version, or submits only if there is none, leaves the running job alone and still
 * defines its own. Everything else, such as maps, is the real cluster's.
 */
public final class JobRecorder extends AbstractJetInstance {
    /** True on Hazelcast 5, and false on standalone Jet 4.5. */
    static final boolean IS_PLATFORM = Arrays.stream(HazelcastInstance.class.getMethods())
            .anyMatch(method -> method.getName().equals("getJet"));

    /** Completes when the program has nothing more to define, or has failed. */
    final CompletableFuture<Void> mainEnded = new CompletableFuture<>();

    private final AbstractJetInstance client;
    private final InstanceHandler handler;
    private final AtomicReference<RecordedJob> recorded = new AtomicReference<>();

    JobRecorder(JetInstance client) {
        this(client, new InstanceHandler(client.getHazelcastInstance()));
    }

    private JobRecorder(JetInstance client, InstanceHandler handler) {
        super((HazelcastInstance) Proxy.newProxyInstance(
                JobRecorder.class.getClassLoader(), new Class<?>[] {HazelcastInstance.class}, handler));
        this.client = (AbstractJetInstance) client;
        this.handler = handler;
        handler.recorder = this;
    }

    /** Returns null if the program has defined no job. */
    RecordedJob recordedJob() {
        return recorded.get();
    }

    boolean hasUsedSql() {
        return handler.hasUsedSql;
    }

    /**
     * Blocks the calling thread for good. An exception would run the program's catch and finally blocks, which expect a
     * job that has ended. The return type lets a caller show that with {@code throw}.
     */
    Error endMain() {
        mainEnded.complete(null);
        while (true) LockSupport.park();
    }

    Error failMain(Throwable error) {
        mainEnded.completeExceptionally(error);
        return endMain();
    }

    private Job record(Object definition, JobConfig config) {
        RecordedJob job = new RecordedJob(this, client.newJobId(), definition, config);
        if (recorded.compareAndSet(null, job)) return job.handle();
        throw failMain(new Failure("The main method defined more than one job. Use one JetJob for each job."));
    }

    @Override
    public Job newJob(Pipeline pipeline, JobConfig config) {
        return record(pipeline, config);
    }

    @Override
    public Job newJob(DAG dag, JobConfig config) {
        return record(dag, config);
    }

    @Override
    public Job newJobIfAbsent(Pipeline pipeline, JobConfig config) {
        return record(pipeline, config);
    }

    @Override
    public Job newJobIfAbsent(DAG dag, JobConfig config) {
        return record(dag, config);
    }

    @Override
    public Job newJobProxy(long id, Object definition, JobConfig config) {
        return record(definition, config);
    }

    /** Overrides the method of 5.2 and 5.3 through which light jobs are submitted. */
    public Job newJobProxy(long id, boolean isLight, Object definition, JobConfig config) {
        if (!isLight) return record(definition, config);
        throw failMain(new Failure("The main method submitted a light job, which cannot be managed. Use newJob."));
    }

    /** Overrides the method of later versions, which {@code newJobBuilder} also uses. */
    public Job newJobProxy(long id, boolean isLight, Object definition, JobConfig config, Subject subject) {
        return newJobProxy(id, isLight, definition, config);
    }

    @Override
    public Job newJobProxy(long id) {
        throw new UnsupportedOperationException("the cluster's jobs are not available while a job is prepared");
    }

    @Override
    public Job getJob(long id) {
        return null;
    }

    @Override
    public List<Job> getJobs() {
        return Collections.emptyList();
    }

    @Override
    public List<Job> getJobs(String name) {
        return Collections.emptyList();
    }

    /** Overrides the method through which versions up to 5.5 list jobs. */
    public Map<?, ?> getJobsInt(String onlyName, Long onlyId) {
        return Collections.emptyMap();
    }

    @Override
    public List<Long> getJobIdsByName(String name) {
        return Collections.emptyList();
    }

    @Override
    public <T> Observable<T> getObservable(String name) {
        return client.getObservable(name);
    }

    @Override
    public boolean existsDistributedObject(String service, String name) {
        return client.existsDistributedObject(service, name);
    }

    @Override
    public JetConfig getConfig() {
        return client.getConfig();
    }

    @Override
    public ILogger getLogger() {
        return client.getLogger();
    }

    /** Returns the recorder as the Jet service, and ignores a shutdown, because the launcher still needs the client. */
    private static final class InstanceHandler implements InvocationHandler {
        private final HazelcastInstance client;
        volatile JobRecorder recorder;
        volatile boolean hasUsedSql;

        InstanceHandler(HazelcastInstance client) {
            this.client = client;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("getJet")) return recorder;
            if (method.getName().equals("shutdown")) return null;
            if (method.getName().equals("getSql")) hasUsedSql = true;
            try {
                return method.invoke(client, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }
}
