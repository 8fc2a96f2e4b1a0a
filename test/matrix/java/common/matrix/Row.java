package matrix;

/** A feature of the engine. Its name is one that {@link EngineApi} lists, optionally followed by a slash and a variant. */
abstract class Row {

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
