package jetlauncher;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** The user's jar. The constructor makes every check that needs no cluster, and runs none of the jar's code. */
final class JobJar {
  /** The operator would mask a whole checksum, because it looks like a secret. */
  private static final int SHOWN_DIGITS = 16;

  final URL url;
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
    String declared = declaredMainClass(file, source);
    if (declared == null && !options.has("main-class")) {
      throw new Failure("The jar's manifest has no Main-Class. Set spec.jar.mainClass.");
    }
    url = file.toURI().toURL();
    classLoader = new URLClassLoader(new URL[] {url}, JobJar.class.getClassLoader());
    main = options.has("main-class")
        ? findMain(options.text("main-class"), "spec.jar.mainClass")
        : findMain(declared.trim(), "the manifest's Main-Class");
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

  private static String declaredMainClass(File file, String source) {
    try (JarFile jar = new JarFile(file)) {
      Manifest manifest = jar.getManifest();
      return manifest == null ? null : manifest.getMainAttributes().getValue("Main-Class");
    } catch (IOException e) {
      throw Failure.from("The file from " + source + " is not a jar", e);
    }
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
