package jetlauncher;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.net.URL;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import jetlauncher.program.ProgramClassLoader;
import jetlauncher.program.SpringBootJar;

/** The user's jar. The constructor makes every check that needs no cluster, and runs none of the jar's code. */
final class JobJar {
    /** The operator would mask a whole checksum, because it looks like a secret. */
    private static final int SHOWN_DIGITS = 16;

    /** The jars that the program and its job load classes from. */
    final List<URL> classPath;

    final String sha256;
    final ClassLoader classLoader;
    final Method main;

    JobJar(Options options) throws IOException, NoSuchAlgorithmException {
        if (!options.isTrue("resource-upload")) {
            throw new Failure("The cluster does not accept jars. Set spec.resourceUpload to true in the JetCluster.");
        }
        File file = new File(options.text("jar"));
        String source = options.text("jar-source");
        if (!file.isFile()) throw new Failure("The jar was not found: " + source + " does not exist.");
        sha256 = checksum(file);
        if (options.has("sha256") && !options.text("sha256").equals(sha256)) {
            throw new Failure("The SHA-256 checksum of the jar from " + source + " begins with "
                    + sha256.substring(0, SHOWN_DIGITS) + ", but the expected one begins with "
                    + options.text("sha256").substring(0, SHOWN_DIGITS) + ".");
        }
        try (JarFile jar = open(file, source)) {
            classPath = SpringBootJar.hasLayout(jar)
                    ? unpackSpringBoot(jar)
                    : Collections.singletonList(file.toURI().toURL());
            classLoader = new ProgramClassLoader(classPath, JobJar.class.getClassLoader(), MainRunner.class);
            main = selectMain(jar, options);
        }
    }

    private static String checksum(File file) throws IOException, NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        byte[] buffer = new byte[65_536];
        try (InputStream content = new FileInputStream(file)) {
            for (int length = content.read(buffer); length >= 0; length = content.read(buffer)) {
                digest.update(buffer, 0, length);
            }
        }
        return String.format("%064x", new BigInteger(1, digest.digest()));
    }

    private static JarFile open(File file, String source) {
        try {
            return new JarFile(file);
        } catch (IOException e) {
            throw Failure.from("The file from " + source + " is not a jar", e);
        }
    }

    private static List<URL> unpackSpringBoot(JarFile jar) throws IOException {
        // Spring Boot refuses to start if it finds the logging libraries of the engine's image in front of its own.
        System.getProperties().putIfAbsent("org.springframework.boot.logging.LoggingSystem", "none");
        return SpringBootJar.unpack(jar, Files.createTempDirectory("spring-boot-"));
    }

    private Method selectMain(JarFile jar, Options options) throws IOException {
        Manifest manifest = jar.getManifest();
        String declared = manifest == null ? null : manifest.getMainAttributes().getValue("Main-Class");
        String name = options.has("main-class") ? options.text("main-class") : declared;
        if (name == null) throw new Failure("The jar's manifest has no Main-Class. Set spec.jar.mainClass.");
        if (name.startsWith(SpringBootJar.LOADER_PACKAGE) && SpringBootJar.hasLayout(jar)) {
            return findMain(SpringBootJar.startClass(jar).trim(), "the manifest's Start-Class");
        }
        return findMain(name.trim(), options.has("main-class") ? "spec.jar.mainClass" : "the manifest's Main-Class");
    }

    private Method findMain(String className, String namedBy) {
        Failure noMain = new Failure("The class " + className + " has no method public static void main(String[]).");
        try {
            Method method = Class.forName(className, false, classLoader).getMethod("main", String[].class);
            if (!Modifier.isStatic(method.getModifiers())) throw noMain;
            // Like the java command, accept a class that is not public.
            method.setAccessible(true);
            return method;
        } catch (ClassNotFoundException e) {
            throw new Failure("The jar has no class " + className + ", which " + namedBy + " names.");
        } catch (NoSuchMethodException e) {
            throw noMain;
        } catch (LinkageError | SecurityException e) {
            throw Failure.from("The class " + className + " cannot be loaded in the engine's image", e);
        }
    }
}
