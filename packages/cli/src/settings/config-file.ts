import { basename, isAbsolute } from 'node:path';
import { refuseEtcdConfig, withEtcdConfigRefused } from '@etcd-ops/actions/start-files';
import { readValue } from '@etcd-ops/core';
import { readSettingsText, readYaml, type YamlFault } from '@etcd-ops/service-kit/settings-files';
import { type LocalizedText, UsageError, type UsageProblem, ValueError } from '@etcd-ops/texts';
import { isMap, isScalar, isSeq, type LineCounter, type Pair, type Scalar, type YAMLMap } from 'yaml';
import { DAEMON_COMMAND } from '../daemon/snapshot-flags.ts';
import type { SavedSettings } from '../options/call.ts';
import { type Command, variableName } from '../options/define-command.ts';
import { flagsOf, type NamedFlag, settingsByName } from '../options/flag-index.ts';
import { type FileValue, invalidValueProblem } from '../options/resolve-options.ts';
import { didYouMean, nearestConfigKey } from '../options/unknown-names.ts';

const FILE_BYTES_MAX = 1024 * 1024;
/**
 * The maximum number of reported mistakes. Each mistake triggers a search for a similar key, and a file with this many mistakes is probably
 * not a configuration file.
 */
const PROBLEMS_MAX = 50;
/** Parsing stops after this many top-level keys. No valid file has so many, and parsing the rest would take seconds. */
const TOP_KEYS_MAX = 2_000;

/** A command that reads values from the file. */
type Reader = Pick<Command, 'name' | 'aliasOf' | 'flags'>;

export interface ConfigFile {
  readonly values: readonly FileValue[];
  readonly problems: readonly UsageProblem[];
  readonly warning?: LocalizedText;
  /** The kind of machine for which `init` wrote the file. */
  readonly role?: SavedSettings['role'];
  /** The state directory of the daemon, for use by commands other than the daemon. */
  readonly daemonStateDir?: string | undefined;
  /** Returns the values that the same file has for another command. */
  valuesOf(command: Reader): readonly FileValue[];
}

/** Recognises a file that `etcd-ops init` wrote, by its heading or by the path of its key file. */
const INIT_FILE_MARKER = /^#.*`etcd-ops snapshot --help-all`|\w\.secrets\/identity\b/m;
/** `init` sets `standby` only on a host that takes backups, and not on a workstation. */
const BACKUP_HOST_MARKER = /^\s*standby:/m;

const NO_SETTINGS: ConfigFile = { values: [], problems: [], valuesOf: () => [] };

/**
 * Reads default flag values from a YAML file. Keys are flag names. Top-level keys apply to every command that has the flag; keys below a
 * command name apply to that command only and take precedence. Reports unknown keys, values that the flag refuses and duplicate keys
 * together, with their lines.
 * @param commands All commands, because one file may serve all of them.
 */
export async function readConfigFile(path: string, command: Reader, commands: readonly Command[]): Promise<ConfigFile> {
  const fileText = await readConfigText(path);
  const firstExcessKey = [...fileText.matchAll(/^\w[\w.-]*: /gm)][TOP_KEYS_MAX];
  const text = fileText.slice(0, firstExcessKey?.index);
  // `--config /dev/null` means that the user wants no configuration file, so it gets no warning.
  if (text.trim() === '' && path !== '/dev/null') {
    const warning = {
      en: `The file ${path} is empty, so only flags, environment variables and defaults apply`,
      zh: `文件 ${path} 是空的：只使用参数、环境变量与默认值`,
    };
    return { ...NO_SETTINGS, warning };
  }
  const name = basename(path);
  // If the file cannot be used and looks like etcd's own configuration file, the error says so instead.
  const file = withEtcdConfigRefused(name, text, () => parseConfigFile(text, { name, command, commands }));
  if (file.problems.length > 0) refuseEtcdConfig(name, text);
  if (!INIT_FILE_MARKER.test(text)) return file;
  return { ...file, role: BACKUP_HOST_MARKER.test(text) ? 'host' : 'workstation' };
}

export async function readConfigText(path: string): Promise<string> {
  return await readSettingsText(path, {
    code: 'USAGE',
    bytesMax: FILE_BYTES_MAX,
    openInput: () => process.stdin,
    mayBeEmpty: true,
    remedy: {
      en: 'Check the path given with --config or ETCD_OPS_CONFIG, and its permissions.',
      zh: '请检查 --config 或 ETCD_OPS_CONFIG 给出的路径及其读权限。',
    },
  });
}

export function parseConfigFile(
  source: string,
  { name, command, commands }: { name: string; command: Reader; commands: readonly Command[] },
): ConfigFile {
  // Duplicate keys are allowed here, because `SectionReader` reports them with both line numbers.
  const { document, lines, faults } = readYaml(source, { uniqueKeys: false });
  if (faults.length > 0) {
    throw new UsageError(
      faults.map((fault) => ({
        message: notYaml(name, fault),
        remedy: {
          en: 'Correct that line; keys and values look like `bucket: /var/backups/etcd`.',
          zh: '请更正该行；写法如 `bucket: /var/backups/etcd`。',
        },
      })),
    );
  }
  if (document.contents === null) return NO_SETTINGS;
  if (!isMap(document.contents)) {
    throw new UsageError([
      {
        message: { en: `${name} contains no settings`, zh: `${name} 中没有设置` },
        remedy: {
          en: 'Write one setting per line, such as `bucket: /var/backups/etcd`.',
          zh: '每行写一个设置，如 `bucket: /var/backups/etcd`。',
        },
      },
    ]);
  }
  const reader = new SectionReader(name, lines, commands);
  const top = reader.readTop(document.contents);
  const valuesOf = (consumer: Reader): FileValue[] => {
    const flags = settingsByName(flagsOf(consumer));
    // Later values win: the top level comes first, then the section of the command that this one is an alias of, and then its own.
    const sectionEntries = [consumer.aliasOf ?? '', consumer.name].flatMap(
      (section) => reader.sections.get(section) ?? [],
    );
    const shared = top.filter((setting) => !flags.get(setting.name)?.flag.homonyms?.includes(setting.name));
    return [...shared, ...sectionEntries].flatMap((setting) => {
      const named = setting.claimed ?? flags.get(setting.name);
      return named === undefined
        ? []
        : [{ key: named.key, name: setting.name, texts: setting.texts, where: `${setting.name} (${setting.where})` }];
    });
  };
  const savedStateDir = reader.sections.get(DAEMON_COMMAND.name)?.find((setting) => setting.name === 'state-dir')
    ?.texts[0];
  const daemonStateDir = savedStateDir !== undefined && isAbsolute(savedStateDir) ? savedStateDir : undefined;
  return { values: valuesOf(command), problems: reader.problems, daemonStateDir, valuesOf };
}

interface FileEntry {
  name: string;
  texts: string[];
  where: string;
  /**
   * Some configuration keys can set either of two flags, depending on the value. One is the key's usual flag, and the other takes over
   * certain values (see `claims` in `FlagSpec`). This field is that other flag, if it takes over the given value.
   */
  claimed: NamedFlag | undefined;
}

/** Validates the keys and values of the file. It collects the entries of each command's section, and all mistakes. */
class SectionReader {
  readonly problems: UsageProblem[] = [];
  readonly sections = new Map<string, FileEntry[]>();
  readonly #fileName: string;
  readonly #lines: LineCounter;
  readonly #commands: readonly Command[];

  constructor(name: string, lines: LineCounter, commands: readonly Command[]) {
    this.#fileName = name;
    this.#lines = lines;
    this.#commands = commands;
  }

  readTop(map: YAMLMap): FileEntry[] {
    return this.#readSection(map, undefined);
  }

  #readSection(map: YAMLMap, section: Command | undefined): FileEntry[] {
    const settings: FileEntry[] = [];
    const linesByName = new Map<string, string>();
    for (const pair of map.items) {
      if (this.problems.length >= PROBLEMS_MAX) {
        break;
      }
      const key = isScalar(pair.key) ? String(pair.key.value) : '';
      const where = this.#whereOf(pair);
      const sectionCommand = section === undefined ? this.#commands.find((command) => command.name === key) : undefined;
      if (sectionCommand !== undefined && isMap(pair.value)) {
        this.sections.set(sectionCommand.name, this.#readSection(pair.value, sectionCommand));
        continue;
      }
      // A section without a value is accepted. It occurs when the user has commented out all of its lines.
      const hasNoValue = isScalar(pair.value) && pair.value.type === 'PLAIN' && pair.value.source === '';
      if (sectionCommand !== undefined && hasNoValue) {
        continue;
      }
      const claimed = section && findClaimingFlag(section, key, textsOf(pair.value));
      const named = claimed ?? this.#findFlag(key, section);
      if (named === undefined) {
        this.problems.push(this.#unknownKeyProblem(key, where, section));
        continue;
      }
      const firstLocation = linesByName.get(named.name);
      linesByName.set(named.name, where);
      if (firstLocation !== undefined) {
        this.problems.push({
          message: {
            en: `${key} is set twice, at ${firstLocation} and ${where}`,
            zh: `${key} 设置了两次：${firstLocation} 与 ${where}`,
          },
          remedy: { en: 'Remove one of the two lines.', zh: '请只保留一处。' },
        });
        continue;
      }
      const texts = this.#validTexts(pair, { key, where, named });
      if (texts !== undefined) settings.push({ name: key, texts, where, claimed });
    }
    return settings;
  }

  #findFlag(key: string, section: Command | undefined): NamedFlag | undefined {
    const candidates = section === undefined ? this.#commands : [section];
    return candidates.map((command) => settingsByName(flagsOf(command)).get(key)).find((named) => named !== undefined);
  }

  #validTexts(
    pair: Pair,
    { key, where, named }: { key: string; where: string; named: NamedFlag },
  ): string[] | undefined {
    const texts = textsOf(pair.value);
    if (named.flag.notInFile === true) {
      this.problems.push({
        message: { en: `${key} (${where}) is not allowed in a file`, zh: `${key}（${where}）不能写在文件中` },
        remedy:
          named.name === 'etcd-password'
            ? {
                en: 'Put the password in a file that only its owner can read, and set etcd-password-file to that path.',
                zh: '请用 etcd-password-file 指定一个只有属主可读的文件。',
              }
            : {
                en: `Use the flag --${named.name} or the environment variable ${variableName(named.name)}.`,
                zh: `请用 --${named.name} 或 ${variableName(named.name)} 给出。`,
              },
      });
      return undefined;
    }
    if (texts === undefined || (texts.length !== 1 && named.flag.kind !== 'list')) {
      this.problems.push({
        message: { en: `${key} (${where}) must have exactly one value`, zh: `${key}（${where}）应当只有一个值` },
        remedy: {
          en: `Write ${key}: <${named.flag.value ?? 'true|false'}>.`,
          zh: `请写 ${key}: <${named.flag.value ?? 'true|false'}>。`,
        },
      });
      return undefined;
    }
    try {
      for (const text of texts) named.flag.parse(readValue(text, named.flag.form ?? 'word'));
      return texts;
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      this.problems.push(invalidValueProblem(`${key} (${where})`, texts, error));
      return undefined;
    }
  }

  #unknownKeyProblem(key: string, where: string, section: Command | undefined): UsageProblem {
    const candidates = section === undefined ? this.#commands : [section];
    const nearest = candidates.map((command) => nearestConfigKey(key, command)).find((name) => name !== undefined);
    const suggestion = nearest === undefined ? { en: '', zh: '' } : didYouMean(nearest);
    const owner = section === undefined ? undefined : `etcd-ops ${section.name}`;
    return {
      message: {
        en: `${key} (${where}) is not a setting of ${owner ?? 'any command'}`,
        zh: `${key}（${where}）不是${owner === undefined ? '任何子命令' : ` ${owner} `}的设置`,
      },
      remedy: {
        en: `${suggestion.en}Each key in the file must be the name of a flag, without the leading dashes.`,
        zh: `${suggestion.zh}键名即去掉横线的参数名。`,
      },
    };
  }

  #whereOf(pair: Pair): string {
    const key = pair.key;
    const offset = isScalar(key) ? (key.range?.[0] ?? 0) : 0;
    return `${this.#fileName}, line ${this.#lines.linePos(offset).line}`;
  }
}

function findClaimingFlag(command: Command, key: string, texts: readonly string[] = []): NamedFlag | undefined {
  return flagsOf(command).find(({ name, flag }) => name === key && texts.some((text) => flag.claims?.(text)));
}

function notYaml(name: string, { line, code, problem }: YamlFault): LocalizedText {
  if (code === 'MULTIPLE_DOCS') {
    return {
      en: `${name}, line ${line}: a second document begins here, after ---; a file can contain only one YAML document`,
      zh: `${name} 第 ${line} 行：--- 之后是第二个文档；一个文件只能有一个`,
    };
  }
  return {
    en: `${name}, line ${line} is not valid YAML: ${problem.en}`,
    zh: `${name} 第 ${line} 行不是合法的 YAML：${problem.zh}`,
  };
}

/** Returns the text as written: `0123` and `1e3` stay unchanged for the flag's own parser. */
function scalarText(scalar: Scalar): string {
  return typeof scalar.value === 'string' ? scalar.value : (scalar.source ?? String(scalar.value));
}

/** Returns a scalar or a list of scalars as texts for the flag's own parser; undefined for anything else. */
function textsOf(node: unknown): string[] | undefined {
  if (isScalar(node)) return node.value === null ? undefined : [scalarText(node)];
  if (!isSeq(node)) return undefined;
  const texts = node.items.map((item) => (isScalar(item) && item.value !== null ? scalarText(item) : undefined));
  return texts.every((text) => text !== undefined) ? texts : undefined;
}
