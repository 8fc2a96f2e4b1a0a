/** The engine's processors that no generated job runs, by reason. */
export const excludedProcessors: Readonly<Record<string, readonly string[]>> = {
  "It runs only on a batch, which a restart computes again from its beginning.": [
    "AggregateP",
    "GroupP",
    "SortP",
    "SqlHashJoinP",
  ],
  "It is a batch source, and gets a warning if it is merged into a stream.": [
    "InfoSchemaConnector$StaticSourceP",
    "MapIndexScanP",
    "ReadFilesP",
    "ReadIListP",
    "ReadJdbcP",
    "SingleItemSourceP",
  ],
  "It cannot replay or repeat its work, and gets a warning.": [
    "InsertProcessorSupplier$InsertP",
    "StreamFilesP",
    "StreamSocketP",
  ],
  "It has no state, and looks data up or transforms it synchronously.": [
    "JoinByEquiJoinProcessorSupplier$1",
    "JoinScanProcessorSupplier$1",
    "TransformBatchedAutoCloseableP",
    "TransformBatchedP",
  ],
  "It has no state, and passes each item to a reader that sees it at least once.": [
    "RootResultConsumerSink",
    "WriteLoggerP",
    "WriteObservableP",
  ],
  "Its transactions are tested in test/e2e/jobs, with PostgreSQL.": ["WriteJdbcP"],
  "It needs a JMS broker, and the manual marks it as untested.": ["StreamJmsP", "WriteJmsP"],
  "It is meant for the engine's own tests.": ["AssertionP", "LongStreamSourceP", "ParallelBatchP", "ParallelStreamP"],
  "It is only a superclass.": ["AbstractTransformUsingServiceP"],
};
