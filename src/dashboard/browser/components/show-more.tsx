import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { formatInteger } from "../model/format.ts";

const increment = 100;

/**
 * Limits a long list, so that the cost of an update does not depend on the list's length. The button stays when all
 * items are shown, because removing it would drop the focus. It must directly follow the list or table.
 */
export function useShowMore(total: number, initial: number) {
  const [limit, setLimit] = useState(initial);
  const hidden = total - limit;
  const footer = useFollowingFocus(limit);
  const button = total > initial && (
    <footer class="show-more" ref={footer}>
      <span class="muted">
        {formatInteger(Math.min(limit, total))} of {formatInteger(total)}
      </span>
      <button type="button" onClick={() => setLimit(hidden > 0 ? limit + increment : initial)}>
        {hidden > 0 ? `Show ${Math.min(hidden, increment)} more` : "Show fewer"}
      </button>
    </footer>
  );
  return { limit, button };
}

/** A new limit moves the button out of view. The focus continues at the first new item, or the view follows the button. */
function useFollowingFocus(limit: number) {
  const footer = useRef<HTMLElement>(null);
  const shown = useRef(limit);
  useLayoutEffect(() => {
    const before = shown.current;
    shown.current = limit;
    if (limit < before) footer.current?.scrollIntoView({ block: "nearest" });
    if (limit <= before) return;
    const items = footer.current?.previousElementSibling?.querySelectorAll<HTMLElement>(":scope > li, tbody > tr");
    const item = items?.[before];
    const link = item?.querySelector("a");
    if (item && !link) item.tabIndex = -1;
    (link ?? item)?.focus();
  }, [limit]);
  return footer;
}
