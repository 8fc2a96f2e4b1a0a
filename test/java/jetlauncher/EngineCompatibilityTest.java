package jetlauncher;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** The compiler sees only the oldest engine. These tests load the compiled classes with each engine in pom.xml. */
class EngineCompatibilityTest {
    private static final Path CLASSES = Paths.get("target/classes");
    private static final List<Engine> ENGINES = new ArrayList<>();
    /** The engine calls these only to list jobs or to run a light job, and the recorder intercepts both earlier. */
    private static final List<String> UNREACHED = asList(
            "getAllJobs()", "getJobByName(String)", "getJobsById(Long)", "getMasterId()", "newJobProxy(long, Object)");

    static List<Engine> engines() throws IOException {
        if (!ENGINES.isEmpty()) return ENGINES;
        File[] jars = new File("target/engines").listFiles();
        if (jars == null) throw new IOException("Run mvn test once, which downloads the engines.");
        for (File jar : new TreeSet<>(asList(jars))) ENGINES.add(new Engine(jar));
        return ENGINES;
    }

    @ParameterizedTest
    @MethodSource("engines")
    void everyAbstractMethodIsImplemented(Engine engine) throws Exception {
        Set<String> missing = new TreeSet<>();
        for (ClassNode own : ownClasses()) {
            if (Modifier.isAbstract(own.access)) continue;
            List<Method> methods = allMethods(engine.load(own.name));
            Set<String> implemented = methods.stream()
                    .filter(method -> !Modifier.isAbstract(method.getModifiers()))
                    .map(EngineCompatibilityTest::key)
                    .collect(Collectors.toSet());
            for (Method method : methods) {
                if (!implemented.contains(key(method))) missing.add(signature(method));
            }
        }
        missing.removeAll(UNREACHED);
        assertEquals(Collections.emptySet(), missing);
    }

    @Test
    void everyPublicMethodOfTheRecorderOverridesOneInTheExpectedVersions() throws Exception {
        Set<String> versionSpecific = new TreeSet<>();
        for (Method method : JobRecorder.class.getDeclaredMethods()) {
            if (!Modifier.isPublic(method.getModifiers())) continue;
            Set<String> versions = new TreeSet<>();
            for (Engine engine : engines()) {
                Class<?> parent = engine.load("jetlauncher.JobRecorder").getSuperclass();
                if (allMethods(parent).stream()
                        .anyMatch(other -> !Modifier.isPrivate(other.getModifiers())
                                && key(other).equals(key(method)))) versions.add(engine.version);
            }
            if (versions.size() < engines().size()) versionSpecific.add(signature(method) + " " + versions);
        }
        List<String> expected = asList(
                "getJobIdsByName(String) [4.5]",
                "getJobsInt(String, Long) [5.2, 5.3, 5.4, 5.5]",
                "newJobProxy(long) [4.5]",
                "newJobProxy(long, Object, JobConfig) [4.5]",
                "newJobProxy(long, boolean, Object, JobConfig) [5.2, 5.3]",
                "newJobProxy(long, boolean, Object, JobConfig, Subject) [5.4, 5.5, 5.6, 5.7]");
        assertEquals(new TreeSet<>(expected), versionSpecific);
    }

    @ParameterizedTest
    @MethodSource("engines")
    void everyMethodAndFieldThatIsUsedExists(Engine engine) throws Exception {
        Set<String> missing = new TreeSet<>();
        for (ClassNode own : ownClasses()) {
            for (MethodNode method : own.methods) {
                for (AbstractInsnNode instruction : method.instructions) {
                    if (instruction instanceof MethodInsnNode call) {
                        if (engine.lacks(call.owner, call.name + call.desc)) missing.add(call.owner + "." + call.name);
                    } else if (instruction instanceof FieldInsnNode field) {
                        if (engine.lacks(field.owner, field.name + field.desc))
                            missing.add(field.owner + "." + field.name);
                    }
                }
            }
        }
        assertEquals(Collections.emptySet(), missing);
    }

    @ParameterizedTest
    @MethodSource("engines")
    void everyReflectiveLookupSucceeds(Engine engine) throws Exception {
        for (Method lookup : engine.load("jetlauncher.EngineInternals").getDeclaredMethods()) {
            lookup.setAccessible(true);
            if (lookup.getParameterCount() == 0) {
                assertTrue(lookup.invoke(null) != null, lookup.getName());
            } else if (!engine.version.startsWith("4.")) {
                assertEquals(
                        false,
                        lookup.invoke(
                                null,
                                lookup.getParameterTypes()[0].getConstructor().newInstance()));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theSnapshotPatchAcceptsTheEngine(Engine engine) throws Exception {
        Method check = engine.load("jetagent.results.SnapshotWriterPatch").getDeclaredMethod("requireKnownEngine");
        check.setAccessible(true);
        assertDoesNotThrow(() -> check.invoke(null));
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theExpiringKeysCanBeRead(Engine engine) throws Exception {
        Class<?> type = engine.load("com.hazelcast.map.impl.recordstore.expiry.ExpirySystem");
        Class<?> implementation = type.isInterface() ? engine.load(type.getName() + "Impl") : type;
        assertDoesNotThrow(() -> implementation.getDeclaredField("expireTimeByKey"));
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theInterceptorsCanBeRead(Engine engine) throws Exception {
        Class<?> type = engine.load("com.hazelcast.map.impl.MapContainer");
        Class<?> implementation = type.isInterface() ? engine.load(type.getName() + "Impl") : type;
        assertDoesNotThrow(() -> implementation.getDeclaredField("interceptorRegistry"));
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theDelayOfBackupQueuesCanBeSet(Engine engine) throws Exception {
        Class<?> type = engine.load("com.hazelcast.map.impl.MapContainer");
        Class<?> implementation = type.isInterface() ? engine.load(type.getName() + "Impl") : type;
        assertDoesNotThrow(() -> implementation.getDeclaredField("mapStoreContext"));
        Class<?> manager = engine.load("com.hazelcast.map.impl.mapstore.writebehind.WriteBehindManager");
        Class<?> worker = manager.getDeclaredField("storeWorker").getType();
        assertEquals(long.class, worker.getDeclaredField("backupDelayMillis").getType());
    }

    @ParameterizedTest
    @CsvSource({
        "core.EventTimeMapper, newWmPolicyFn wmPolicies watermarkThrottlingFrame markIdleAt idleTimeoutNanos",
        "core.EventTimeMapper, allAreIdle lastEmittedWm topObservedWm",
        "impl.connector.AbstractUpdateMapP, map partitionBuffers currentPartitionId pendingItemCount",
        "impl.connector.AsyncHazelcastWriterP, firstError isLocal",
        "impl.connector.StreamEventJournalP, eventTimeMapper eventJournalReader predicate projection",
        "impl.connector.StreamEventJournalP, partitionIds emitOffsets readOffsets readFutures currentPartitionIndex",
        "impl.connector.WriteJdbcP, logger dataSource",
        "impl.connector.WriteMapP, map",
        "impl.processor.InsertWatermarksP, minRestoredWm",
        "impl.processor.SessionWindowP, minRestoredCurrentWatermark currentWatermark",
        "impl.processor.SlidingWindowP, minRestoredNextWinToEmit nextWinToEmit frameTimestampFns aggrOp combineFn emptyAcc winPolicy mapToOutputFn",
        "impl.processor.TransformStatefulP, keyToState ttl",
        "impl.processor.TwoPhaseSnapshotCommitUtility, recoverAndCommitFn"
    })
    void theFieldsOfTheWrappedProcessorsExist(String owner, String fields) throws Exception {
        for (Engine engine : engines()) {
            Class<?> type = engine.load("com.hazelcast.jet." + owner);
            for (String name : fields.split(" ")) assertDoesNotThrow(() -> type.getDeclaredField(name), engine.version);
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aForcedSuspensionFindsTheProcessorInTheAgentsTasklet(Engine engine) {
        assertDoesNotThrow(() -> engine.load("jetagent.results.PatchingTasklet").getDeclaredField("processor"));
    }

    @ParameterizedTest
    @CsvSource({
        "JetServiceBackend, getJobCoordinationService/0 getJobExecutionService/0",
        "JobCoordinationService, getMasterContext/1",
        "JobExecutionService, getExecutionContexts/0",
        "JobExecutionRecord, snapshotId/0",
        "MasterContext, jobContext/0 lock/0 unlock/0 jobExecutionRecord/0 snapshotContext/0",
        "MasterJobContext, requestedTerminationMode/0 handleTermination/1",
        "MasterSnapshotContext, onExecutionTerminated/0",
        "deployment.JetClassLoader, jobId",
        "execution.ExecutionContext, jobId cancellationFuture tasklets",
        "execution.ProcessorTasklet, processor",
        "connector.WriteJdbcP, connection",
        "util.Util, getNodeEngine/1"
    })
    void theInternalsOfAForcedSuspensionExistFrom53On(String owner, String members) throws Exception {
        for (Engine engine : engines()) {
            if (asList("4.5", "5.2").contains(engine.version)) continue;
            Class<?> type = engine.load("com.hazelcast.jet.impl." + owner);
            assertEquals(Collections.emptySet(), missingIn(type, members), engine.version);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "map.impl.MapContainer, getMapConfig/0 setMapConfig/1 setEvictor/1 initEvictor/0 getIndexDefinitions/0 newQueryEntry/2",
        "map.impl.recordstore.RecordStore, createRecord/3",
        "internal.dynamicconfig.DynamicConfigurationAwareConfig, staticConfig configurationService configSearcher",
        "map.impl.record.Records, copyMetadataFrom/2"
    })
    void theInternalsOfSettingsInPlaceExistFrom52On(String owner, String members) throws Exception {
        for (Engine engine : engines()) {
            if (engine.version.equals("4.5")) continue;
            Class<?> type = engine.load("com.hazelcast." + owner);
            assertEquals(Collections.emptySet(), missingIn(type, members), engine.version);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "internal.partition.impl.InternalPartitionServiceImpl, partitionStateManager migrationManager partitionServiceLock",
        "internal.partition.impl.MigrationManagerImpl, getDataDisownRequestedMembers/0",
        "internal.partition.impl.PartitionStateManagerImpl, memberGroupsSize createMemberGroups/1 isAbsentInPartitionTable/1",
        "jet.config.JetConfig, scaleUpDelayMillis",
        "jet.impl.JetServiceBackend, jobCoordinationService",
        "jet.impl.JobCoordinationService, masterContexts config scheduleScaleUp/1 getQuorumSize/0 submitToCoordinatorThread/1",
        "jet.impl.JobExecutionRecord, quorumSize",
        "jet.impl.MasterContext, jobExecutionRecord executionPlanMap jobContext coordinationService updateQuorumSize/1",
        "jet.impl.MasterJobContext, gracefullyTerminateOrCancel/0"
    })
    void theInternalsOfEarlyRestartsAndLowerQuorumsExistFrom57On(String owner, String members) throws Exception {
        for (Engine engine : engines()) {
            if (asList("4.5", "5.2", "5.3", "5.4", "5.5", "5.6").contains(engine.version)) continue;
            assertEquals(
                    Collections.emptySet(), missingIn(engine.load("com.hazelcast." + owner), members), engine.version);
        }
    }

    /** A field is given by its name, and a method as NAME/PARAMETERS. */
    private static Set<String> missingIn(Class<?> type, String members) {
        Set<String> missing = new TreeSet<>(asList(members.split(" ")));
        for (Method method : allMethods(type)) missing.remove(method.getName() + "/" + method.getParameterCount());
        for (Field field : type.getDeclaredFields()) missing.remove(field.getName());
        return missing;
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theInternalsOfLostOperationsExist(Engine engine) throws Exception {
        Class<?> invocation = engine.load("com.hazelcast.spi.impl.operationservice.impl.Invocation");
        assertDoesNotThrow(() -> invocation.getDeclaredMethod("notifyError", Object.class));
        for (String name : asList("connection", "targetAddress"))
            assertDoesNotThrow(() -> invocation.getDeclaredField(name));
        for (String name : asList("Start", "Terminate")) {
            Class<?> operation = engine.load("com.hazelcast.jet.impl.operation." + name + "ExecutionOperation");
            assertDoesNotThrow(() -> operation.getDeclaredField("executionId"));
        }
        for (String name : asList("PutAllPartitionAware", "MultipleEntry", "Clear", "MapGetAll", "Size", "IsEmpty"))
            engine.load("com.hazelcast.map.impl.operation." + name + "OperationFactory");
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theInternalsOfSuspicionsExist(Engine engine) throws Exception {
        Class<?> membership = engine.load("com.hazelcast.internal.cluster.impl.MembershipManager");
        Class<?> heartbeats = engine.load("com.hazelcast.internal.cluster.impl.ClusterHeartbeatManager");
        Class<?> member = engine.load("com.hazelcast.cluster.Member");
        assertDoesNotThrow(() -> membership.getDeclaredMethod("getSuspectedMembers"));
        assertDoesNotThrow(() -> heartbeats.getDeclaredMethod("sendHeartbeat", member));
        assertDoesNotThrow(() -> heartbeats.getDeclaredField("heartbeatFailureDetector"));
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theInternalsOfUnsavedDataExist(Engine engine) throws Exception {
        Class<?> scheduler = engine.load("com.hazelcast.internal.util.scheduler.SecondsBasedEntryTaskScheduler");
        assertEquals("HashMap", scheduler.getDeclaredField("keys").getType().getSimpleName());
        Class<?> store = engine.load("com.hazelcast.replicatedmap.impl.record.AbstractBaseReplicatedRecordStore");
        assertDoesNotThrow(() -> store.getDeclaredField("ttlEvictionScheduler"));
        Class<?> container = engine.load("com.hazelcast.map.impl.MapContainer");
        Class<?> implementation =
                container.isInterface() ? engine.load("com.hazelcast.map.impl.MapContainerImpl") : container;
        assertDoesNotThrow(() -> implementation.getDeclaredField("mapStoreContext"));
    }

    @ParameterizedTest
    @CsvSource({
        "spi.impl.operationparker.impl.WaitSetEntry, results.PassiveWaitPatch$PostponedExpiration",
        "jet.impl.processor.TransactionPoolSnapshotUtility, kafka.ExpiredTransactionsPatch$TolerantRecovery"
    })
    void aNewSuperclassStandsInForTheOriginal(String target, String replacement) throws Exception {
        for (Engine engine : engines()) {
            Class<?> original = engine.load("com.hazelcast." + target).getSuperclass();
            Class<?> own = engine.load("jetagent." + replacement);
            assertEquals(original, own.getSuperclass(), engine.version);
            for (Constructor<?> constructor : original.getDeclaredConstructors())
                assertDoesNotThrow(() -> own.getDeclaredConstructor(constructor.getParameterTypes()));
        }
    }

    /** JobTimers recognizes the restart and the scan by these signatures, so no other timer may share them. */
    @ParameterizedTest
    @MethodSource("engines")
    void theCoordinatorHasOnlyTheKnownTimers(Engine engine) throws Exception {
        if (engine.version.startsWith("4.")) return;
        Class<?> coordinator = engine.load("com.hazelcast.jet.impl.JobCoordinationService");
        coordinator.getDeclaredMethod("shouldStartJobs");
        coordinator.getDeclaredField("jobsScanned");
        ClassNode node = new ClassNode();
        new ClassReader(coordinator.getResourceAsStream("JobCoordinationService.class")).accept(node, 0);
        Set<String> timers = new TreeSet<>();
        for (MethodNode method : node.methods) {
            String captured = "";
            for (AbstractInsnNode each : method.instructions) {
                if (each instanceof InvokeDynamicInsnNode)
                    captured = ((InvokeDynamicInsnNode) each).desc.replaceAll("L[a-z/]+/|\\(|\\).*", "");
                if (!(each instanceof MethodInsnNode)) continue;
                MethodInsnNode call = (MethodInsnNode) each;
                if (call.owner.endsWith("/ExecutionService") && call.name.startsWith("schedule"))
                    timers.add(method.name + " " + captured + (call.desc.contains("String") ? " named" : ""));
            }
        }
        List<String> expected = asList(
                "scanJobs JobCoordinationService;",
                "scheduleJobTimeoutTask JobCoordinationService;J",
                "scheduleRestart JobCoordinationService;J named",
                "scheduleScaleUp JobCoordinationService;I",
                "scheduleSnapshot MasterContext;J named",
                "startScanningForJobs JobCoordinationService; named");
        assertEquals(new TreeSet<>(expected), timers);
    }

    private static List<ClassNode> ownClasses() throws IOException {
        List<ClassNode> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(CLASSES)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).collect(Collectors.toList())) {
                ClassNode node = new ClassNode();
                new ClassReader(Files.readAllBytes(file)).accept(node, 0);
                classes.add(node);
            }
        }
        assertFalse(classes.isEmpty());
        return classes;
    }

    private static List<Method> allMethods(Class<?> type) {
        List<Method> methods = new ArrayList<>(asList(type.getMethods()));
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass())
            methods.addAll(asList(owner.getDeclaredMethods()));
        return methods;
    }

    /** The JVM matches methods by their return type too. */
    private static String key(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    private static String signature(Method method) {
        return Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", method.getName() + "(", ")"));
    }

    static final class Engine {
        final String version;
        private final ClassLoader loader;

        Engine(File jar) throws IOException {
            version = jar.getName().replaceAll("^\\D+|\\.\\d+\\.jar$", "");
            URL kafka = ConsumerInterceptor.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation();
            URL[] classPath = {CLASSES.toUri().toURL(), jar.toURI().toURL(), kafka};
            loader = new URLClassLoader(
                    classPath, ClassLoader.getSystemClassLoader().getParent());
        }

        Class<?> load(String name) throws ClassNotFoundException {
            return Class.forName(name.replace('/', '.'), false, loader);
        }

        boolean lacks(String owner, String member) throws ClassNotFoundException, IOException {
            if (!owner.startsWith("com/hazelcast/")) return false;
            // Reflection would load the JCache types of its other methods, which the engine's JAR lacks.
            if (owner.endsWith("/ConfigValidator")) {
                ClassNode node = new ClassNode();
                new ClassReader(loader.getResourceAsStream(owner + ".class")).accept(node, 0);
                return node.methods.stream().noneMatch(method -> member.equals(method.name + method.desc));
            }
            Class<?> type = load(owner);
            Set<String> members =
                    allMethods(type).stream().map(EngineCompatibilityTest::key).collect(Collectors.toSet());
            // An interface also has the methods of Object, which reflection does not list.
            for (Method method : Object.class.getMethods()) members.add(key(method));
            for (Constructor<?> constructor : type.getDeclaredConstructors())
                members.add("<init>" + Type.getConstructorDescriptor(constructor));
            for (Field field : type.getFields()) members.add(field.getName() + Type.getDescriptor(field.getType()));
            return !members.contains(member);
        }

        @Override
        public String toString() {
            return version;
        }
    }
}
