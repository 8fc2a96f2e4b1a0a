/** Prints the demo's output. All output goes through it, so that it can print a reminder after a long silence. */
export interface Narrator {
  chapter(title: string): void;
  /** Prints a line with the seconds since the start. */
  line(text: string): void;
  /** Prints an indented line without a time, such as a row of a table. */
  quote(text: string): void;
  close(): void;
}

/** Well below the 20 seconds after which people start to wonder whether the demo hangs. */
const silenceMillis = 12_000;

export function narrator(print: (text: string) => void = console.log): Narrator {
  const began = Date.now();
  let chapters = 0;
  let reminder: NodeJS.Timeout | undefined;
  const write = (text: string) => {
    print(text);
    clearTimeout(reminder);
    reminder = setTimeout(() => line("still working …"), silenceMillis).unref();
  };
  const line = (text: string) => write(`${((Date.now() - began) / 1_000).toFixed(0).padStart(5)} s  ${text}`);
  return {
    line,
    chapter(title) {
      chapters += 1;
      write(`\n${chapters}. ${title}`);
    },
    quote: (text) => write(`         ${text}`),
    close: () => clearTimeout(reminder),
  };
}
