package jetlauncher;

import com.hazelcast.jet.Job;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.core.JobStatus;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A job that the program has defined, and the {@code Job} that the program gets for it. */
final class RecordedJob implements InvocationHandler {
    private static final Pattern NOT_THE_PROGRAM =
            Pattern.compile("^(jetlauncher|java|jdk|sun)\\.|\\$Proxy\\d|\\$\\$Lambda");

    final long id;
    /** A {@code Pipeline} or a {@code DAG}. */
    final Object definition;

    final JobConfig config;
    /** The line at which the program waits for the job, or null if it does not. */
    volatile String awaitedAt;

    private final JobRecorder recorder;
    private final long submittedAt = System.currentTimeMillis();

    RecordedJob(JobRecorder recorder, long id, Object definition, JobConfig config) {
        this.recorder = recorder;
        this.id = id;
        this.definition = definition;
        this.config = config;
        // The engine would refuse to attach its placeholder twice, which would hide the error about a second job.
        config.getResourceConfigs().values().removeIf(resource -> MainRunner.isPlaceholder(resource.getUrl()));
    }

    /** It is a proxy, because the methods of {@code Job} differ between versions. */
    Job handle() {
        return (Job) Proxy.newProxyInstance(Job.class.getClassLoader(), new Class<?>[] {Job.class}, this);
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws ReflectiveOperationException {
        if (method.getDeclaringClass() == Object.class) {
            return method.invoke(this, arguments != null && arguments[0] == proxy ? new Object[] {this} : arguments);
        }
        switch (method.getName()) {
            case "join":
                throw endMainAtCaller();
            case "getFuture":
                return new Completion();
            case "getId":
                return Long.valueOf(id);
            case "getIdString":
                return Util.idToString(id);
            case "getName":
                return config.getName();
            case "getConfig":
                return config;
            case "getSubmissionTime":
                return Long.valueOf(submittedAt);
            case "getStatus":
                // Programs often wait for this status before they return.
                return JobStatus.RUNNING;
            case "isLightJob":
                return Boolean.FALSE;
            case "addStatusListener":
                return UUID.randomUUID();
            default:
                throw recorder.failMain(new Failure("The main method called Job." + method.getName()
                        + ", but the operator starts and controls the job after main has ended. Remove the call."));
        }
    }

    private Error endMainAtCaller() {
        awaitedAt = Arrays.stream(new Throwable().getStackTrace())
                .filter(frame -> !NOT_THE_PROGRAM.matcher(frame.getClassName()).find())
                .findFirst()
                .map(StackTraceElement::toString)
                .orElse("an unknown line");
        System.out.println("The main method is ended at " + awaitedAt + ", where it waits for its job.");
        return recorder.endMain();
    }

    /** Waiting for this future ends {@code main}, as {@code Job.join} does. */
    private final class Completion extends CompletableFuture<Void> {
        @Override
        public Void join() {
            throw endMainAtCaller();
        }

        @Override
        public Void get() {
            throw endMainAtCaller();
        }

        @Override
        public Void get(long timeout, TimeUnit unit) {
            throw endMainAtCaller();
        }
    }
}
