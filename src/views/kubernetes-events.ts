/** Reads the fields of an Event, which differ between the two APIs through which it can be written. */

export interface KubeEvent {
  readonly metadata: { readonly name: string; readonly creationTimestamp?: string };
  readonly involvedObject?: { readonly kind?: string; readonly name?: string; readonly uid?: string };
  readonly type?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly count?: number;
  readonly series?: { readonly count?: number; readonly lastObservedTime?: string };
  readonly eventTime?: string | null;
  readonly lastTimestamp?: string | null;
}

export function lastSeenTime({ series, lastTimestamp, eventTime, metadata }: KubeEvent): string {
  return series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "";
}

export function occurrenceCount({ series, count }: KubeEvent): number {
  return series?.count ?? count ?? 1;
}
