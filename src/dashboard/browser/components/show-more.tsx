import { useState } from "preact/hooks";
import { formatInteger } from "../model/format.ts";

const increment = 100;

/**
 * Limits a long list, so that the cost of an update does not depend on the list's length. The button stays when all
 * items are shown, because removing it would drop the focus.
 */
export function useShowMore(total: number, initial: number) {
  const [limit, setLimit] = useState(initial);
  const hidden = total - limit;
  const button = total > initial && (
    <footer class="show-more">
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
