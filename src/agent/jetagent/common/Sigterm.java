package jetagent.common;

import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;

/** Whether this JVM has received SIGTERM, which the other members ask. */
public final class Sigterm {
    private static final AtomicBoolean RECEIVED = new AtomicBoolean();

    private Sigterm() {}

    public static boolean isReceived() {
        return RECEIVED.get();
    }

    /** Replaces the JVM's own handler, and ignores every signal after the first. */
    public static void handleOnce(Runnable action) throws ReflectiveOperationException {
        onSigterm(() -> {
            if (!RECEIVED.getAndSet(true)) {
                action.run();
            }
        });
    }

    /** Every JDK exports sun.misc.Signal, but compilers hide it. */
    private static void onSigterm(Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        Object proxy = Proxy.newProxyInstance(
                Sigterm.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(action, arguments);
                    }
                    action.run();
                    return null;
                });
        signal.getMethod("handle", signal, handler)
                .invoke(null, signal.getConstructor(String.class).newInstance("TERM"), proxy);
    }
}
