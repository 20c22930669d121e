import type { ReactNode } from 'react';

/** The 16-pixel icons. They are decorative, because the text beside each one has the same meaning. */
const SIGNS = {
  down: <path d="M4 6l4 4 4-4" />,
  right: <path d="M6 4l4 4-4 4" />,
  left: <path d="M10 4L6 8l4 4" />,
  clock: (
    <>
      <circle cx="8" cy="8" r="5.5" />
      <path d="M8 5v3l2 1.5" />
    </>
  ),
  half: (
    <>
      <circle cx="8" cy="8" r="5.5" />
      <path d="M8 2.5a5.5 5.5 0 0 1 0 11z" fill="currentColor" />
    </>
  ),
  person: (
    <>
      <circle cx="8" cy="5.5" r="2.5" />
      <path d="M3 13.5c0-2.5 2-4 5-4s5 1.5 5 4" />
    </>
  ),
  lens: (
    <>
      <circle cx="7" cy="7" r="4.5" />
      <path d="M10.5 10.5L14 14" />
    </>
  ),
  check: <path d="M3 8.5l3.3 3.3L13 5" />,
  copy: <path d="M6 6h7v7H6zM10 6V3H3v7h3" />,
  flag: <path d="M4 14V3h8l-2 2.5L12 8H4" />,
  fork: <path d="M5 14V3M5 9c4 0 6-2 6-6" />,
  warn: (
    <>
      <path d="M8 2l7 12H1z" fill="currentColor" stroke="none" />
      <path d="M8 6.200v3.600M8 11.200v1.300" stroke="var(--surface)" />
    </>
  ),
  dot: <circle cx="8" cy="8" r="3.5" fill="currentColor" stroke="none" />,
  ring: <circle cx="8" cy="8" r="5" strokeDasharray="2.600 2.600" />,
  bad: <path d="M5.5 2h5L14 5.500v5L10.500 14h-5L2 10.500v-5zM6 6l4 4M10 6l-4 4" />,
  keyboard: <path d="M2 4.500h12v7H2zM4.500 7h1M7.500 7h1M10.500 7h1M5 9.500h6" />,
} as const satisfies Record<string, ReactNode>;

export type Sign = keyof typeof SIGNS;

export function Icon({ sign }: { sign: Sign }): ReactNode {
  return (
    <svg className="icon" viewBox="0 0 16 16" aria-hidden="true" fill="none" stroke="currentColor" strokeWidth="1.5">
      {SIGNS[sign]}
    </svg>
  );
}
