/** Removes the last sentence of a problem's advice, which leads to its command. `check` does so where that command is itself. */
export function withoutLead(advice: string): string {
  return /^.*(?:\.(?= )|。)/s.exec(advice)?.[0] ?? '';
}
