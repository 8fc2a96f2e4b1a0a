package matrix;

/** A feature of the engine. Its name is one that {@link EngineApi} lists, optionally followed by a slash and a variant. */
abstract class Row {

    /** The job of the rows that need the JARs of own-class-jars.ts. Their batch job has this name as a prefix. */
    static final String OWN_CLASSES = "own-classes";

    final String name;
    /** Rows with the same job share a pipeline, which keeps the number of jobs small. Null for data. */
    final String job;

    Row(String name, String job) {
        this.name = name;
        this.job = job;
    }

    /** The name without its class, in a form that suits data structures. */
    final String shortName() {
        return name.substring(name.indexOf('.') + 1).replaceAll("[:/]", "-");
    }
}
