/**
 * An at-least-once sink ignores the transactions in its snapshot, and saves none.
 * @param error A text that contains the result of `summarizeJobFailure`.
 */
export function unknownTransactionRemedy(error: string): string | undefined {
  return error.includes("InvalidPidMappingException")
    ? "the Kafka brokers do not know the job's transactions, because those have expired or belong to other brokers; " +
        "if every start fails, keep the state by running one revision with spec.config.processingGuarantee: AtLeastOnce, " +
        'as "Expired transactions" in docs/guide/connectors.md describes'
    : undefined;
}
