import { useState } from "preact/hooks";

/** A piece of state that is kept in the URL, so that it can be bookmarked. An empty value is left out of the URL. */
export function useQueryParameter(name: string): readonly [string, (value: string) => void] {
  const [value, setValue] = useState(() => new URLSearchParams(location.search).get(name) ?? "");
  const change = (next: string) => {
    setValue(next);
    const url = new URL(location.href);
    if (next === "") url.searchParams.delete(name);
    else url.searchParams.set(name, next);
    history.replaceState(null, "", url);
  };
  return [value, change];
}
