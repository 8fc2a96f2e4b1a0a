package jetlauncher;

import com.hazelcast.jet.JetInstance;
import java.util.Timer;
import java.util.TimerTask;

/**
 * Prepares one revision of a JetJob without starting it. The result goes to the cluster's staging map, and a failure to
 * the container's termination message. The classes are compiled against Jet 4.5 and also run on Hazelcast 5.
 */
public final class Launcher {
  /** The engine's client waits indefinitely for some responses. */
  private static final int MAX_SECONDS = 600;

  private Launcher() {}

  public static void main(String[] arguments) {
    Options options = new Options(ProcessText.arguments(arguments));
    Termination termination = new Termination(options);
    try {
      termination.reportUnexpectedExits();
      failAfterDeadline(termination);
      if (options.has("force-job")) forceSuspension(options);
      else if (options.has("statement")) prepareSql(options);
      else prepareJar(options);
      termination.succeed();
    } catch (Throwable error) {
      termination.fail(Failure.from("The preparation failed", error));
    }
  }

  private static void prepareJar(Options options) throws Exception {
    JobJar jar = new JobJar(options);
    JetInstance jet = ClusterConnection.open(options);
    JobRecorder recorder = new JobRecorder(jet);
    new MainRunner(jar, options, recorder).run();
    new JarPreparation(jet, jar, options).stage(recorder.recordedJob());
  }

  private static void prepareSql(Options options) throws InterruptedException {
    SqlPreparation preparation = new SqlPreparation(options);
    preparation.stage(ClusterConnection.open(options));
  }

  private static void forceSuspension(Options options) throws InterruptedException {
    long snapshotId = Long.parseLong(options.text("force-snapshot"));
    ForcedSuspension.run(ClusterConnection.open(options), options.text("force-as"), options.text("force-job"), snapshotId);
  }

  private static void failAfterDeadline(Termination termination) {
    TimerTask fail = new TimerTask() {
      @Override
      public void run() {
        termination.fail(Failure.unavailable("The cluster did not respond within " + MAX_SECONDS + " s.", null));
      }
    };
    new Timer("deadline", true).schedule(fail, MAX_SECONDS * 1_000L);
  }
}
