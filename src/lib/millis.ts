/** A duration in milliseconds, or a point in time in milliseconds since the Unix epoch. */
export type Millis = number;
