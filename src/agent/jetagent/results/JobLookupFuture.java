package jetagent.results;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.jet.impl.deployment.JetClassLoader;
import com.hazelcast.spi.impl.DelegatingCompletableFuture;
import com.hazelcast.spi.impl.operationexecutor.OperationHostileThread;
import com.hazelcast.spi.impl.operationexecutor.impl.OperationThread;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;

/**
 * The result of an asynchronous call to a map, as in {@code mapUsingIMap}. A thread that belongs to no job deserializes it,
 * so that thread borrows the class loader of the job that made the call.
 */
public final class JobLookupFuture<V> extends DelegatingCompletableFuture<V> {
    private static final Class<?>[] SERVICE = {InternalSerializationService.class};

    public JobLookupFuture(SerializationService service, CompletableFuture<?> future) {
        super(withLoaderOfCaller(service), future);
    }

    /** Hazelcast 5.3 to 5.5 deserialize the result on the thread that delivers it, and keep that object for {@code get}. */
    @Override
    protected void completeSuper(Object value, Throwable failure) {
        if (value instanceof Data && serializationService instanceof Proxy && !mayLoadClasses(Thread.currentThread())) {
            defaultExecutor().execute(() -> super.completeSuper(value, failure));
        } else {
            super.completeSuper(value, failure);
        }
    }

    /** A job's classes come from a map, so a thread that serves or delivers map operations would wait for itself. */
    private static boolean mayLoadClasses(Thread thread) {
        return !(thread instanceof OperationThread || thread instanceof OperationHostileThread);
    }

    private static SerializationService withLoaderOfCaller(SerializationService service) {
        ClassLoader caller = Thread.currentThread().getContextClassLoader();
        if (!belongsToJob(caller)) {
            return service;
        }
        InvocationHandler handler = (proxy, method, arguments) -> {
            Thread thread = Thread.currentThread();
            ClassLoader own = thread.getContextClassLoader();
            boolean isBorrowed = mayLoadClasses(thread) && trySetLoader(thread, caller);
            try {
                return method.invoke(service, arguments);
            } catch (InvocationTargetException failure) {
                throw failure.getCause();
            } finally {
                if (isBorrowed) {
                    thread.setContextClassLoader(own);
                }
            }
        };
        return (SerializationService) Proxy.newProxyInstance(JobLookupFuture.class.getClassLoader(), SERVICE, handler);
    }

    /** A stage with a class path of its own has a child of the job's loader. */
    private static boolean belongsToJob(ClassLoader loader) {
        return loader != null && (loader instanceof JetClassLoader || loader.getParent() instanceof JetClassLoader);
    }

    /** Some JDKs forbid this on the threads of the common pool, where lookups of the members' own classes must still work. */
    private static boolean trySetLoader(Thread thread, ClassLoader loader) {
        try {
            thread.setContextClassLoader(loader);
            return true;
        } catch (SecurityException forbidden) {
            return false;
        }
    }
}
