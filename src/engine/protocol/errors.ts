/** The received bytes are invalid, because the peer is broken or uses an unknown layout. Retrying does not help. */
export class MalformedError extends Error {}

/** An exception that the engine returned. */
export class EngineError extends Error {
  /** The simple name of the Java class, such as `JobNotFoundException`. */
  readonly kind: string;

  constructor(kind: string, message: string) {
    super(message);
    this.kind = kind;
  }
}

/**
 * The session ended before a response arrived: the connection was refused or closed, or the request timed out or was
 * aborted.
 */
export class NoAnswerError extends Error {}

/**
 * Returns the same kind of error with a location in front of its message, such as the member that was queried or the
 * map that was being copied.
 */
export function withLocation(where: string, error: unknown): unknown {
  if (error instanceof EngineError) return new EngineError(error.kind, `${where}: ${error.message}`);
  if (error instanceof MalformedError) return new MalformedError(`${where}: ${error.message}`);
  if (error instanceof NoAnswerError) return new NoAnswerError(`${where}: ${error.message}`);
  return error;
}
