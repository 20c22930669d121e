const SECRET_KEYS = [
  'password',
  'token',
  'secret',
  'accessKeySecret',
  'secretAccessKey',
  'sessionToken',
  'privateKey',
  'authorization',
];
const DEPTHS = ['', '*.', '*.*.', '*.*.*.'];

export const REDACTED = '[redacted]';

/** The paths that the logger (pino) redacts. They match each name in `SECRET_KEYS`, at up to four levels of nesting. */
export const SECRET_PATHS: readonly string[] = DEPTHS.flatMap((depth) => SECRET_KEYS.map((key) => depth + key));

const URL_USER_INFO = /:\/\/[^\s/@"'\\]+@/g;
/** The minimum length of a secret that is redacted. A shorter secret would also match ordinary words. */
const SECRET_LENGTH_MIN = 6;

/**
 * The last filter before a log line is written. It removes the credentials in URLs, and every secret that this process has read, in
 * whichever field or message they appear.
 */
export class Redaction {
  readonly #secrets = new Set<string>();

  /** Registers a secret as soon as it has been read from its file. */
  add(secret: string | undefined): void {
    if (secret === undefined || secret.length < SECRET_LENGTH_MIN) return;
    this.#secrets.add(secret);
    // Also register the secret in its JSON-escaped form.
    this.#secrets.add(JSON.stringify(secret).slice(1, -1));
  }

  apply(line: string): string {
    let clean = line.includes('://') ? line.replaceAll(URL_USER_INFO, `://${REDACTED}@`) : line;
    for (const secret of this.#secrets) {
      if (clean.includes(secret)) clean = clean.replaceAll(secret, REDACTED);
    }
    return clean;
  }
}
