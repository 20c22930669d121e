/**
 * Formats an integer with thousands separators, such as `48,210,377`, which suits both languages. It avoids `toLocaleString`, whose first
 * call would delay the first page by up to 0.1 s.
 */
export function grouped(value: number): string {
  return String(value).replaceAll(/\B(?=(?:\d{3})+$)/g, ',');
}
