package jetlauncher;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A reason why the preparation cannot succeed. The message is written for the JetJob's status. */
final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  /** The same values as {@code launcherExitCode} in the operator. */
  private static final int INVALID_PROGRAM = 1;
  private static final int CLUSTER_UNAVAILABLE = 75;
  private static final int UPLOAD_TOO_LARGE = 73;
  /** The engine's exceptions that say nothing about the program. Not every version has each class. */
  private static final Pattern UNAVAILABLE = Pattern.compile("com\\.hazelcast\\..*\\."
      + "(HazelcastClientNotActive|HazelcastClientOffline|HazelcastInstanceNotActive"
      + "|TargetDisconnected|TargetNotMember|MemberLeft|OperationTimeout)Exception");

  final int exitCode;

  Failure(String message) {
    this(message, null, INVALID_PROGRAM);
  }

  private Failure(String message, Throwable cause, int exitCode) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  static Failure unavailable(String message, Throwable cause) {
    return new Failure(message, cause, CLUSTER_UNAVAILABLE);
  }

  /** The operator reads the number from this text (upload-fits.ts). */
  static Failure uploadTooLarge(long bytes) {
    return new Failure("The upload needs " + bytes + " bytes of a member's heap.", null, UPLOAD_TOO_LARGE);
  }

  boolean mayContainSecrets() {
    return exitCode != UPLOAD_TOO_LARGE;
  }

  /** Describes an error by its root cause, unless it already is a failure. */
  static Failure from(String whatFailed, Throwable error) {
    if (error instanceof Failure) return (Failure) error;
    List<Throwable> causes = causes(error);
    Throwable root = causes.get(causes.size() - 1);
    String remedy = root instanceof OutOfMemoryError ? ". Raise the memory limit in spec.pod.resources." : "";
    return withMessage(whatFailed + ": " + root + remedy, error);
  }

  static Failure withMessage(String message, Throwable error) {
    boolean unavailable =
        causes(error).stream().anyMatch(cause -> UNAVAILABLE.matcher(cause.getClass().getName()).matches());
    return new Failure(message, error, unavailable ? CLUSTER_UNAVAILABLE : INVALID_PROGRAM);
  }

  /** Lists the error and its causes, which may form a cycle. */
  private static List<Throwable> causes(Throwable error) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable cause = error; cause != null && !causes.contains(cause); cause = cause.getCause()) causes.add(cause);
    return causes;
  }
}
