import com.hazelcast.core.Hazelcast;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.ToDoubleFunction;

/**
 * Runs CompactReads in turns on the engine that the agent has patched and on a second, plain copy, so that both see the same
 * load of the machine. The arguments are the directory of its classes and the names of its samples.
 */
public class CompareEngines {
    private static final int BATCHES = 1_600;

    public static void main(String[] args) throws Exception {
        URL[] engine = {Hazelcast.class.getProtectionDomain().getCodeSource().getLocation()};
        var plain = loadAsJob(args[0], new URLClassLoader(engine, ClassLoader.getPlatformClassLoader()));
        var patched = loadAsJob(args[0], ClassLoader.getSystemClassLoader());
        double[][] ratios = new double[args.length][BATCHES / 2];
        // The second half of the batches overwrites the first, which warms up the JVM.
        for (int batch = 0; batch < BATCHES; batch++) {
            for (int sample = 1; sample < args.length; sample++) {
                ratios[sample][batch % (BATCHES / 2)] = patched.applyAsDouble(args[sample]) / plain.applyAsDouble(args[sample]);
            }
        }
        for (int sample = 1; sample < args.length; sample++) {
            Arrays.sort(ratios[sample]);
            System.out.println(args[sample] + "=" + ratios[sample][BATCHES / 4]);
        }
    }

    @SuppressWarnings("unchecked")
    private static ToDoubleFunction<String> loadAsJob(String directory, ClassLoader engine) throws Exception {
        ClassLoader job = new URLClassLoader(new URL[] {Path.of(directory).toUri().toURL()}, engine);
        Thread.currentThread().setContextClassLoader(job);
        return (ToDoubleFunction<String>) job.loadClass("CompactReads").getConstructor().newInstance();
    }
}
