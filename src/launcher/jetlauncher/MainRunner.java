package jetlauncher;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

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

  MainRunner(JobJar jar, Options options, JobRecorder recorder) {
    this.jar = jar;
    this.options = options;
    this.recorder = recorder;
  }

  /** Returns when {@code main} has returned or waits for its job. */
  void run() throws InterruptedException {
    current = this;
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
      throw Failure.withMessage("The main method did not finish within " + seconds
          + " s. It must return, or call join() on its job. The pod's log shows where it was.", e);
    }
  }

  private void bootstrap() {
    try {
      if (JobRecorder.IS_PLATFORM) {
        execute("com.hazelcast.instance.impl.HazelcastBootstrap", recorder::getHazelcastInstance);
      } else {
        execute("com.hazelcast.jet.impl.JetBootstrap", () -> recorder);
      }
    } catch (Throwable error) {
      recorder.mainEnded.completeExceptionally(Failure.from("The launcher does not work with this engine", error));
    }
  }

  private static void execute(String className, Supplier<Object> instance)
      throws ReflectiveOperationException, IOException {
    Class<?>[] parameters = {Supplier.class, String.class, String.class, String.class, String.class, List.class};
    Method execute;
    try {
      execute = Class.forName(className).getMethod("executeJarOnCLI", parameters);
    } catch (NoSuchMethodException e) {
      // This is the name before 5.3.
      execute = Class.forName(className).getMethod("executeJar", parameters);
    }
    String jarPath = createPlaceholderJar();
    execute.invoke(null, instance, jarPath, null, null, MainRunner.class.getName(), Collections.emptyList());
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

  /** Never returns, because the engine would then shut the client down. */
  public static void main(String[] unused) {
    try {
      current.jar.main.invoke(null, (Object) current.options.all("argument").toArray(new String[0]));
      throw current.recorder.endMain();
    } catch (InvocationTargetException e) {
      throw current.recorder.failMain(e.getCause());
    } catch (IllegalAccessException | LinkageError e) {
      throw current.recorder.failMain(e);
    }
  }
}
