const circle = "M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5Z";

/** Each severity has its own outline, so that no state depends on color alone. */
const paths = {
  problem: "M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4ZM6 6l4 4M10 6l-4 4",
  warning: "M8 2 14.5 13.5h-13ZM8 6.5v3M8 11.5v.01",
  progressing: "M13.5 8a5.5 5.5 0 1 1-1.7-4M12.5 1.5v3h-3",
  healthy: `${circle}M5.4 8.2l1.8 1.8l3.4-3.8`,
  idle: `${circle}M6.5 6v4M9.5 6v4`,
  neutral: `${circle}M8 7.5V11M8 5v.01`,
  pending: circle,
  lock: "M3.5 7h9v6.5h-9ZM5.5 7V5a2.5 2.5 0 0 1 5 0v2",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9ZM10.4 10.4 14 14",
  copy: "M5.5 5.5h8v8h-8ZM10.5 3.5v-1h-8v8h1",
  check: "M3 8.5l3.2 3.2L13 4.5",
  master: "M2.5 12.5h11l.5-8-3.4 3L8 3 5.4 7.5 2 4.5Z",
  node: "M2 3h12v4H2ZM2 9h12v4H2ZM4.5 5v.01M4.5 11v.01",
  logo: "M2 4l4 4-4 4M8.5 4l4 4-4 4",
} as const;

export type IconName = keyof typeof paths;

/** A decoration. The text next to it must say the same. */
export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class={`icon icon-${name}`} viewBox="0 0 16 16" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
