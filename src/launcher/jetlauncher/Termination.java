package jetlauncher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import jetlauncher.program.ProcessText;
import jetlauncher.program.Secrets;

/**
 * Ends the process with a termination message in which the values of Secrets are masked. It halts the JVM, because the
 * threads and shutdown hooks of the user's program must not run on.
 */
final class Termination {
    /** The message appears in status and events, and the log has the rest. */
    private static final int MAX_CHARACTERS = 600;

    private final Path messageFile;
    private final Secrets secrets = new Secrets();

    Termination(Options options) throws IOException {
        messageFile = Paths.get(options.text("termination-log"));
        for (String name : options.all("secret")) {
            String value = ProcessText.variable(name);
            if (value != null) secrets.addValue(value);
        }
        for (String path : options.all("secret-path")) secrets.addFiles(new File(path));
    }

    /** Without a message, Kubernetes would report the end of the program's output, in which nothing is masked. */
    void reportUnexpectedExits() {
        write("The launcher was ended before it finished. "
                + "Read the pod's log, and check the memory limit in spec.pod.resources.");
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> fail(
                        isExitCalled()
                                ? new Failure(
                                        "The program ended the JVM with Runtime.exit, or from a class outside its jar. "
                                                + "Its main method must return, or call System.exit(0) itself.")
                                : Failure.unavailable(
                                        "The preparation pod was terminated before it finished.", null))));
    }

    private static boolean isExitCalled() {
        for (StackTraceElement[] stack : Thread.getAllStackTraces().values()) {
            for (StackTraceElement frame : stack) {
                if (frame.getClassName().equals("java.lang.Runtime")
                        && frame.getMethodName().equals("exit")) return true;
            }
        }
        return false;
    }

    synchronized void succeed(String result) {
        write("");
        System.out.println(result);
        halt(0);
    }

    synchronized void fail(Failure failure) {
        String text = failure.mayContainSecrets() ? secrets.mask(failure.getMessage()) : failure.getMessage();
        String message = text.replaceAll("[\\s\\p{Cntrl}]+", " ").trim();
        write(message.length() > MAX_CHARACTERS ? message.substring(0, MAX_CHARACTERS - 3) + "..." : message);
        if (failure.getCause() != null) {
            StringWriter trace = new StringWriter();
            failure.getCause().printStackTrace(new PrintWriter(trace));
            System.err.print(secrets.mask(trace.toString()));
        }
        System.err.println(message);
        halt(failure.exitCode);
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
