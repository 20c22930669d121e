/** Shortens error messages of libraries, which contain line breaks and internal details. */
export function oneLine(text: string): string {
  return text
    .replaceAll(/No connection established\. Last error: (Error: )?/g, '')
    .replaceAll(/\. Resolution note: (?=[;):]|\s*$)/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
