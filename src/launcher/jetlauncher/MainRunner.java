package jetlauncher;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.util.Collections;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import jetlauncher.program.ProgramOutput;

/**
 * Runs the user's {@code main} with the recorder as its bootstrapped instance. The engine installs that instance only
 * while its command-line tool runs a main class, so this class has a {@code main} that calls the user's.
 */
public final class MainRunner {
    private static final String PLACEHOLDER_PREFIX = "jet-launcher-placeholder-";
    private static volatile MainRunner current;

    private final JobJar jar;
    private final Options options;
    private final JobRecorder recorder;
    private final ProgramOutput output = new ProgramOutput();

    MainRunner(JobJar jar, Options options, JobRecorder recorder) {
        this.jar = jar;
        this.options = options;
        this.recorder = recorder;
    }

    /** Returns when {@code main} has returned, has exited or waits for its job. */
    RecordedJob run() throws InterruptedException, IOException {
        current = this;
        System.setOut(output.watchStandardOutput(System.out));
        System.setErr(output.watchStandardError(System.err));
        try {
            awaitMain();
        } catch (Failure failure) {
            throw ownMemberOr(failure);
        }
        if (recorder.recordedJob() != null) return recorder.recordedJob();
        throw ownMemberOr(new Failure("The main method defined no job. It must submit exactly one through "
                + (JobRecorder.IS_PLATFORM ? "Hazelcast" : "Jet")
                + ".bootstrappedInstance(). If another thread submits the job, main must wait for that thread."
                + output.quote()));
    }

    /** A job that goes to such a member fails with an error about its classes, which hides the cause. */
    private static Failure ownMemberOr(Failure failure) {
        if (!EngineInternals.hasStartedMember()) return failure;
        return Failure.withMessage(
                "The program started its own Hazelcast member. Use bootstrappedInstance() instead, "
                        + "and in Spring Boot, return it from a HazelcastInstance bean. " + failure.getMessage(),
                failure);
    }

    private void awaitMain() throws InterruptedException {
        Thread thread = new Thread(this::bootstrap, "program");
        thread.setContextClassLoader(jar.classLoader);
        thread.start();
        int seconds = options.number("main-seconds");
        try {
            recorder.mainEnded.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw Failure.from("The main method threw an exception", e.getCause());
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            throw Failure.withMessage(
                    "The main method did not finish within " + seconds
                            + " s. It must return, or call join() on its job. The pod's log shows where it was."
                            + output.quote(),
                    e);
        }
    }

    private void bootstrap() {
        try {
            Supplier<Object> instance = () -> JobRecorder.IS_PLATFORM ? recorder.getHazelcastInstance() : recorder;
            String mainClass = MainRunner.class.getName();
            EngineInternals.executeJar()
                    .invoke(null, instance, createPlaceholderJar(), null, null, mainClass, Collections.emptyList());
        } catch (Throwable error) {
            recorder.mainEnded.completeExceptionally(
                    Failure.from("The launcher does not work with this engine", error));
        }
    }

    /**
     * The engine needs a jar to run, and attaches it to each job. With the user's jar, that would fail for a program that
     * attaches the jar itself. The recorder removes the placeholder again.
     */
    private static String createPlaceholderJar() throws IOException {
        File file = File.createTempFile(PLACEHOLDER_PREFIX, ".jar");
        new JarOutputStream(new FileOutputStream(file), new Manifest()).close();
        return file.getPath();
    }

    static boolean isPlaceholder(URL resource) {
        return new File(resource.getPath()).getName().startsWith(PLACEHOLDER_PREFIX);
    }

    /** The program's classes call this instead of {@code System.exit}. */
    public static void exit(int status) {
        if (status == 0) throw current.recorder.endMain();
        throw current.recorder.failMain(
                new Failure("The main method called System.exit(" + status + ")." + current.output.quote()));
    }

    /** Never returns, because the engine would then shut the client down. */
    public static void main(String[] unused) {
        try {
            current.jar.main.invoke(
                    null, (Object) current.options.all("argument").toArray(new String[0]));
            throw current.recorder.endMain();
        } catch (InvocationTargetException e) {
            throw current.recorder.failMain(e.getCause());
        } catch (IllegalAccessException | LinkageError e) {
            throw current.recorder.failMain(e);
        }
    }
}
