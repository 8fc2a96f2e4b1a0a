type Source<T> = AsyncGenerator<T, void, void>;

/**
 * Yields the items of each source in order, and prefetches the next item of up to `depth()` open sources. The depth is
 * evaluated again as iteration proceeds, and 0 disables prefetching. If iteration ends early, all pending reads have
 * settled before this generator returns.
 */
export async function* prefetchInOrder<T>(sources: Iterable<Source<T>>, depth: () => number): Source<T> {
  const remainingSources = sources[Symbol.iterator]();
  const open: { readonly source: Source<T>; next: Promise<IteratorResult<T, void>> | undefined }[] = [];
  const prefetchNext = (source: Source<T>) => {
    if (depth() === 0) return undefined;
    const next = source.next();
    // Avoid an unhandled rejection. The consumer receives the error when it reaches this item.
    next.catch(() => {});
    return next;
  };
  const fill = () => {
    while (open.length < Math.max(1, depth())) {
      const source = remainingSources.next();
      if (source.done) return;
      open.push({ source: source.value, next: prefetchNext(source.value) });
    }
  };
  try {
    for (fill(); open[0]; fill()) {
      const [first] = open;
      const result = await (first.next ?? first.source.next());
      if (result.done) open.shift();
      else {
        first.next = prefetchNext(first.source);
        yield result.value;
      }
    }
  } finally {
    await Promise.allSettled(open.map(({ next }) => next));
    await Promise.allSettled(open.map(({ source }) => source.return()));
  }
}
