import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, parse, relative } from 'node:path';
import type { LocalizedText } from '@etcd-ops/texts';
import { DAEMON_COMMAND, type SnapshotOptions } from '../daemon/snapshot-flags.ts';
import { flagName } from '../options/define-command.ts';
import { readLines } from '../settings/read-lines.ts';
import { resolveDaemonOptions } from '../settings/saved-settings.ts';

export type SettingKey = keyof SnapshotOptions;

/** The prefixes of the settings of the primary store and of the off-site store. */
export type StorePrefix = 'store' | 'offsite';

/** Unparsed settings of `etcd-ops snapshot` by option key, such as `maxBackups` -> `['7']`. */
export type SettingTexts = Map<string, readonly string[]>;

const LOCATION_KEYS = ['bucket', 'storageProvider', 'storeFolder', 'clusterName'];

/** The settings and secrets that `init` is going to write. They can be tested before they are installed. */
export class SettingsDraft {
  readonly path: string;
  /** The private directory for secrets, next to the configuration file. */
  readonly secretsFolder: string;
  /** The settings as they were before this run of `init`. */
  readonly earlier: SettingTexts;
  /** The settings that will be written. */
  readonly values: SettingTexts;
  /** The contents of the private files, by their paths. */
  readonly secrets = new Map<string, string>();
  /** The environment variables of this shell that the daemon needs, and does not have yet. */
  readonly variables = new Map<string, string>();
  /** Where this run has found the credentials of each store, such as AWS_ACCESS_KEY_ID. */
  readonly credentialSources = new Map<StorePrefix, string>();
  /** Notes on values that this run received but does not save, each with the reason. */
  readonly notTaken: LocalizedText[] = [];
  /** Whether the existing encryption keys on this machine belong to a different cluster. If so, they are moved to a separate file. */
  hasNewKeyFile = false;
  readonly #scratchDir: string;

  constructor(path: string, earlier: SettingTexts, scratch: string) {
    const { dir, name } = parse(path);
    this.path = path;
    this.secretsFolder = join(dir, `${name}.secrets`);
    this.earlier = earlier;
    this.values = new Map(earlier);
    this.#scratchDir = scratch;
  }

  /** Returns a draft in which a change can be tried. Only `values` and `secrets` are copied, and its `earlier` is this draft's `values`. */
  copy(): SettingsDraft {
    const copy = new SettingsDraft(this.path, this.values, this.#scratchDir);
    for (const [path, text] of this.secrets) copy.secrets.set(path, text);
    return copy;
  }

  /** Returns a draft that has only the settings from before this run of `init`. */
  withoutChanges(): SettingsDraft {
    return new SettingsDraft(this.path, this.earlier, this.#scratchDir);
  }

  /** Returns the store and the cluster name from before this run of `init`, if there were any. */
  formerLocation(): SnapshotOptions | undefined {
    if (!this.earlier.has('bucket')) return undefined;
    return parseSettings(new Map([...this.earlier].filter(([key]) => LOCATION_KEYS.includes(key))));
  }

  has(...keys: SettingKey[]): boolean {
    return keys.some((key) => this.values.has(key));
  }

  get(key: SettingKey): string | undefined {
    return this.values.get(key)?.[0];
  }

  /** Sets a value, and removes the settings that conflict with it. */
  set(key: string, value: string | readonly string[]): void {
    const conflicts = (one: string, other: string) => DAEMON_COMMAND.flags[one]?.conflicts?.includes(flagName(other));
    for (const other of this.values.keys()) {
      if (conflicts(key, other) || conflicts(other, key)) this.values.delete(other);
    }
    this.values.set(key, [value].flat());
  }

  /** Sets a detected or recommended value, unless the setting already has a value. */
  setDefault(key: string, value: string | readonly string[] | undefined): void {
    if (value !== undefined && !this.values.has(key)) this.set(key, value);
  }

  /** Returns the path of a setting's private file: `notifyUrlFile` becomes `<secretsFolder>/notify-url`. */
  secretPath(key: string): string {
    return join(this.secretsFolder, flagName(key).replace(/-(?:file|dir)$/, ''));
  }

  /**
   * Returns the path of the symbolic link that points from a copied file to its original. deploy/systemd/etcd-ops-files.service follows the
   * link to refresh the copy.
   */
  originalLink(copy: string): string {
    return join(this.secretsFolder, 'originals', relative(this.secretsFolder, copy));
  }

  /** Plans a private file with this content, and points the setting to that file. */
  setSecret(key: SettingKey, text: string): void {
    this.secrets.set(this.secretPath(key), text.endsWith('\n') ? text : `${text}\n`);
    this.set(key, this.secretPath(key));
  }

  /** Returns the content of the file that a setting points to. */
  readSecret(key: SettingKey): string | undefined {
    const path = this.get(key);
    return path && (this.secrets.get(path) ?? readLines(path));
  }

  /** Returns the names of the existing settings and secrets that saving this draft would overwrite or remove. */
  replaced(): string[] {
    // A file whose new content only appends to the old content loses nothing.
    const isRewritten = (path: string): boolean =>
      this.secrets.has(path) && existsSync(path) && !this.secrets.get(path)!.startsWith(readFileSync(path, 'utf8'));
    const changed = [...this.earlier].filter(([key, texts]) => String(this.values.get(key)) !== String(texts));
    // The key file is not reported, because rewriting it loses nothing. Keys are never removed from the file, and its comments are
    // generated from the encryption recipients.
    const rewritten = [...this.values].filter(([key, texts]) => key !== 'identityFile' && texts.some(isRewritten));
    return [...new Set([...changed, ...rewritten].map(([key]) => flagName(key)))];
  }

  /**
   * Parses the draft into the options of `snapshot`. Secrets that are not installed yet are written to temporary files for this purpose.
   * @throws UsageError for a value that `snapshot` would reject.
   */
  async options(): Promise<SnapshotOptions> {
    const withScratchPath = (text: string): string => {
      if (!this.secrets.has(text)) return text;
      const path = join(this.#scratchDir, parse(text).base);
      writeFileSync(path, this.secrets.get(text)!, { mode: 0o600 });
      return path;
    };
    return parseSettings(new Map([...this.values].map(([key, texts]) => [key, texts.map(withScratchPath)])));
  }
}

/** Parses settings into the options of `snapshot`, ignoring the command line and the environment. */
export function parseSettings(settings: SettingTexts): SnapshotOptions {
  return resolveDaemonOptions([...settings].map(([key, texts]) => ({ key, texts, where: `--${flagName(key)}` })));
}
