import { useLayoutEffect } from "preact/hooks";

/** Gives the focus back to an element that this render moved. A browser drops the focus when a row changes its place. */
export function useKeptFocus(): void {
  const focused = document.activeElement;
  useLayoutEffect(() => {
    const wasDropped = document.activeElement === document.body && focused?.isConnected;
    if (wasDropped && focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  });
}
