/** Characters that Go's encoding/json escapes although JSON does not require it (its HTML-safe default). */
const GO_ESCAPES = /[<>&\u2028\u2029]/g;

/**
 * Encodes a JSON string with exactly the bytes that Go's encoding/json writes. The only supported control characters are tab, newline and
 * carriage return, because Go releases differ in how they write the others. initial-cluster.ts rejects member names with control
 * characters.
 */
export function goJsonString(text: string): string {
  return JSON.stringify(text).replace(
    GO_ESCAPES,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

export function goJsonStrings(texts: readonly string[]): string {
  return `[${texts.map(goJsonString).join(',')}]`;
}
