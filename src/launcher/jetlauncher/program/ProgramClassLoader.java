package jetlauncher.program;

import com.hazelcast.internal.nio.IOUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.List;

/** Loads the user's classes so that {@code System.exit} does not end the launcher. The members get the originals. */
public final class ProgramClassLoader extends URLClassLoader {
    private final Class<?> exitTarget;

    /** The target needs a method {@code public static void exit(int)}. */
    public ProgramClassLoader(List<URL> jars, ClassLoader parent, Class<?> exitTarget) {
        super(jars.toArray(new URL[0]), parent);
        this.exitTarget = exitTarget;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        URL resource = findResource(name.replace('.', '/') + ".class");
        if (resource == null || !resource.getProtocol().equals("jar")) return super.findClass(name);
        try {
            JarURLConnection entry = (JarURLConnection) resource.openConnection();
            byte[] changed = ExitRedirect.apply(read(entry), exitTarget);
            return changed == null ? super.findClass(name) : define(name, changed, entry);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Whether the parent, which is asked first, has this resource with other content. */
    boolean isShadowed(String resource) throws IOException {
        URL own = findResource(resource);
        URL used = getParent().getResource(resource);
        return own != null && used != null && !Arrays.equals(read(own.openConnection()), read(used.openConnection()));
    }

    static byte[] read(URLConnection entry) throws IOException {
        try (InputStream content = entry.getInputStream()) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            IOUtil.drainTo(content, bytes);
            return bytes.toByteArray();
        }
    }

    /** The class keeps its jar's package attributes and signers, which must match those of its neighbors. */
    private Class<?> define(String name, byte[] classFile, JarURLConnection entry) throws IOException {
        String packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
        if (!packageName.isEmpty() && entry.getManifest() != null && getPackage(packageName) == null) {
            definePackage(packageName, entry.getManifest(), entry.getJarFileURL());
        }
        CodeSource source =
                new CodeSource(entry.getJarFileURL(), entry.getJarEntry().getCodeSigners());
        return defineClass(name, classFile, 0, classFile.length, source);
    }
}
