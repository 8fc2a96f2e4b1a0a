package jetlauncher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Ends the process with a termination message in which the values of Secrets are masked. It halts the JVM, because the
 * threads and shutdown hooks of the user's program must not run on.
 */
final class Termination {
  /** The message appears in status and events, and the log has the rest. */
  private static final int MAX_CHARACTERS = 600;

  private final Path messageFile;
  private final List<String> secrets = new ArrayList<>();

  Termination(Options options) {
    messageFile = Paths.get(options.text("termination-log"));
    for (String name : options.all("secret")) {
      String value = ProcessText.variable(name);
      if (value != null) addSecret(value);
    }
    // A secret that contains another one is masked first, so that no part of it remains.
    secrets.sort(Comparator.comparingInt(String::length).reversed());
  }

  /** An error may quote a single line of the value, or the SQL literal that contains it. */
  private void addSecret(String value) {
    for (String line : value.split("[\r\n]+")) {
      if (line.trim().isEmpty()) continue;
      secrets.add(line.trim());
      secrets.add(SqlText.escape(line.trim()));
    }
  }

  /** Without a message, Kubernetes would report the end of the program's output, in which nothing is masked. */
  void reportUnexpectedExits() {
    write("The launcher was ended before it finished. "
        + "Read the pod's log, and check the memory limit in spec.pod.resources.");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> fail(isExitCalled()
        ? new Failure("The main method called System.exit. It must return, or call join() on its job.")
        : Failure.unavailable("The preparation pod was terminated before it finished.", null))));
  }

  private static boolean isExitCalled() {
    for (StackTraceElement[] stack : Thread.getAllStackTraces().values()) {
      for (StackTraceElement frame : stack) {
        if (frame.getClassName().equals("java.lang.Runtime") && frame.getMethodName().equals("exit")) return true;
      }
    }
    return false;
  }

  synchronized void succeed() {
    write("");
    System.out.println("The job is prepared.");
    halt(0);
  }

  synchronized void fail(Failure failure) {
    String text = failure.mayContainSecrets() ? masked(failure.getMessage()) : failure.getMessage();
    String message = text.replaceAll("[\\s\\p{Cntrl}]+", " ").trim();
    write(message.length() > MAX_CHARACTERS ? message.substring(0, MAX_CHARACTERS - 3) + "..." : message);
    if (failure.getCause() != null) {
      StringWriter trace = new StringWriter();
      failure.getCause().printStackTrace(new PrintWriter(trace));
      System.err.print(masked(trace.toString()));
    }
    System.err.println(message);
    halt(failure.exitCode);
  }

  private String masked(String text) {
    String result = text;
    // The placeholder keeps a short secret from matching inside the word that replaces another one.
    for (String secret : secrets) result = result.replace(secret, "\0");
    return result.replace("\0", "[redacted]");
  }

  private void write(String message) {
    try {
      Files.write(messageFile, message.getBytes(UTF_8));
    } catch (IOException e) {
      System.err.println("The termination message could not be written: " + e);
    }
  }

  private static void halt(int exitCode) {
    System.out.flush();
    System.err.flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
