package jetagent.common;

/**
 * Everything that the agent does, with the name of its switch and the oldest engine on which it runs. A duty without a
 * version runs on every engine, even an untested one. DutyTest compares this list with docs/reference/agent.md.
 */
public enum Duty {
    PATCH_SNAPSHOTS("patchSnapshots", "4.5"),
    PATCH_JOB_CLASSES("patchJobClasses", "5.2"),
    ORDER_MAP_WRITES("orderMapWrites", "4.5"),
    ORDER_TIMEOUTS("orderTimeouts", "4.5"),
    JOURNAL_WATERMARKS("journalWatermarks", "4.5"),
    KAFKA_WATERMARKS("kafkaWatermarks", "4.5"),
    KAFKA_COMMITS("kafkaCommits", "4.5"),
    KAFKA_ISOLATION("kafkaIsolation", "4.5"),
    KAFKA_POSITIONS("kafkaPositions", "4.5"),
    KAFKA_GAPS("kafkaGaps", "4.5"),
    KAFKA_SEEK("kafkaSeek", "4.5"),
    KAFKA_TRANSACTIONS("kafkaTransactions", "4.5"),
    DETACHED_STARTS("detachedStarts", "4.5"),
    JDBC_SINKS("jdbcSinks", "4.5"),
    PATCH_WINDOWS("patchWindows", "4.5"),
    JOURNALS("journals", "4.5"),
    QUIET_PASSIVE("quietPassive", "4.5"),
    EXPIRED_TRANSACTIONS("expiredTransactions", "5.2"),
    FIND_EXPIRING("findExpiring", "4.5"),
    FETCH_WITH_EXPIRY("fetchWithExpiry", "5.2"),
    SURVEY_MAPS("surveyMaps", "4.5"),
    KEEP_WRITE_QUEUES("keepWriteQueues", "4.5"),
    PREPARE_STOP("prepareStop", "4.5"),
    UNSAVED_DATA("unsavedData", "4.5"),
    HOLD("hold"),
    SPLITS("splits"),
    HEAL_SUSPICIONS("healSuspicions", "4.5"),
    TOLERATE_RESETS("tolerateResets", "4.5"),
    PROBE_SILENT_MEMBERS("probeSilentMembers", "4.5"),
    DEMOTE("demote", "4.5"),
    EARLY_RESTART("earlyRestart", "5.7"),
    LOWER_QUORUMS("lowerQuorums", "5.7"),
    PROMPT_RESTART("promptRestart", "5.2"),
    POSTPONE_RESCALE("postponeRescale", "5.2"),
    UNBLOCK_SHUTDOWN("unblockShutdown", "4.5"),
    SETTINGS_IN_PLACE("settingsInPlace", "5.2"),
    HEAP_METRICS("heapMetrics", "4.5"),
    KAFKA_LAG("kafkaLag", "5.2"),
    KAFKA_RETENTION("kafkaRetention", "5.2"),
    REPORT("report");

    final String switchName;
    /** Null if the duty runs on every engine. */
    final String oldestEngine;

    Duty(String switchName) {
        this(switchName, null);
    }

    Duty(String switchName, String oldestEngine) {
        this.switchName = switchName;
        this.oldestEngine = oldestEngine;
    }

    /** Whether the duty runs on this engine, and the user has not set {@code -Djetoperator.NAME=false}. */
    public boolean isEnabled() {
        return !isSwitchedOff() && (oldestEngine == null || EngineVersion.isTestedAndAtLeast(oldestEngine));
    }

    /** Like {@link #isEnabled}, but throws on an untested engine, so that the caller can log what the member lacks. */
    public boolean isEnabledOrThrow() {
        if (!isSwitchedOff() && oldestEngine != null) {
            EngineVersion.requireTested();
        }
        return isEnabled();
    }

    private boolean isSwitchedOff() {
        return "false".equals(System.getProperty("jetoperator." + switchName));
    }
}
