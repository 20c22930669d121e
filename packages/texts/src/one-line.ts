/** Shortens error messages of libraries, which contain line breaks, internal details and advice on flags of Node.js. */
export function oneLine(text: string): string {
  return text
    .replaceAll(/No connection established\. Last error: (Error: )?/g, '')
    .replaceAll(/\. Resolution note: (?=[;):]|\s*$)/g, '')
    .replaceAll(/; if the root CA is installed locally, try running Node\.js with --use-system-ca/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
