import { useEffect, useRef } from "preact/hooks";
import { Icon } from "../components/icon.tsx";

interface SearchBoxProps {
  readonly query: string;
  onChange(query: string): void;
}

/** The slash key moves the focus here. */
export function SearchBox({ query, onChange }: SearchBoxProps) {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const focusOnSlash = (event: KeyboardEvent) => {
      if (event.key !== "/" || event.ctrlKey || event.metaKey || event.target === input.current) return;
      event.preventDefault();
      input.current?.focus();
    };
    document.addEventListener("keydown", focusOnSlash);
    return () => document.removeEventListener("keydown", focusOnSlash);
  }, []);
  return (
    <label class="search">
      <Icon name="search" />
      <input
        ref={input}
        type="search"
        aria-label="Search clusters and jobs"
        aria-keyshortcuts="/"
        placeholder="Search by name, namespace or status"
        value={query}
        onInput={({ currentTarget }) => onChange(currentTarget.value)}
      />
      <kbd class="wide-only">/</kbd>
    </label>
  );
}
