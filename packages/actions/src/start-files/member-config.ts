import { readFileSync, statSync } from 'node:fs';
import { parseEnv } from 'node:util';
import {
  decodeLines,
  isUndecodable,
  NotTextError,
  requireDecoded,
  TEXT_REMEDY,
  undecodableReason,
} from '@etcd-ops/core';
import { readYaml } from '@etcd-ops/service-kit/settings-files';
import { reasonText, UsageError, type LocalizedText } from '@etcd-ops/texts';
import { durationText, ETCD_SETTINGS, typedValue } from './etcd-settings.ts';

const FILE_BYTES_MAX = 1024 * 1024;
/** etcd and the kubelet read YAML 1.1, in which `yes` and `off` are booleans. */
const YAML_OPTIONS = { version: '1.1', intAsBigInt: true, uniqueKeys: false } as const;

/** The settings of an etcd member, by flag name without the leading dashes, regardless of the format of the file they were read from. */
export interface MemberConfig {
  form: 'configuration' | 'environment' | 'pod';
  flags: Map<string, string>;
}

/** The keys of etcd's configuration file that identify a member and its location. */
export const MEMBER_FLAGS: ReadonlySet<string> = new Set([
  'name',
  'data-dir',
  'wal-dir',
  'listen-peer-urls',
  'listen-client-urls',
  'advertise-client-urls',
  'initial-advertise-peer-urls',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
]);

/** Environment variables that contain command-line flags, as in Debian's /etc/default/etcd. */
const ARGUMENT_VARIABLES = ['DAEMON_ARGS', 'ETCD_ARGS', 'ETCD_OPTS'];

/**
 * Reads etcd's configuration file, an environment file, or the manifest of a static pod.
 * @throws UsageError naming the file and the cause.
 */
export function readMemberConfig(path: string): MemberConfig {
  const { text, config } = readDecoded(path);
  if (config === undefined) {
    const [fault] = readYaml(text, YAML_OPTIONS).faults;
    if (fault === undefined) throw refused(path, { en: 'contains no etcd settings', zh: '中没有 etcd 的设置' });
    const { line, problem } = fault;
    throw refused(path, {
      en: `is not valid YAML at line ${line}: ${problem.en}`,
      zh: `第 ${line} 行不是合法的 YAML：${problem.zh}`,
    });
  }
  for (const [name, value] of config.flags) {
    const type = ETCD_SETTINGS.get(name)?.type ?? (MEMBER_FLAGS.has(name) ? 'text' : undefined);
    // Unknown settings and unresolved variables cannot be checked.
    if (type === undefined || isUnresolved(value) || typedValue(type, value) !== undefined) continue;
    const shown = JSON.stringify(value);
    throw refused(path, {
      en: `sets ${name} to ${shown}, which etcd rejects`,
      zh: `把 ${name} 设为 ${shown}，etcd 不接受该值`,
    });
  }
  return config;
}

/** Returns whether a value refers to an environment variable of the pod or the shell, which can be resolved only on the member's host. */
export function isUnresolved(value: string): boolean {
  // Matches `$(NAME)`, `${NAME}` and `$NAME`.
  return /\$[({A-Za-z_]/.test(value);
}

/** Parses an etcd configuration file, an environment file or a static pod manifest. Returns undefined for any other text. */
export function parseMemberConfig(text: string): MemberConfig | undefined {
  const document = parseYaml(text);
  if (isRecord(document)) {
    if (document['kind'] === 'Pod') return configOfPod(document);
    const flags = flagsOfFile(document);
    if ([...flags.keys()].some(isSetting)) return { form: 'configuration', flags };
  }
  // The text is not etcd's YAML, so try it as an environment file, with continued lines joined. A comment is never continued.
  const flags = flagsOfVariables(parseEnv(text.replaceAll(/\\(?<!^[ \t]*#.*)\r?\n/gm, ' ')));
  // Debian's default environment file contains only comments.
  const isEnvironment = [...flags.keys()].some(isSetting) || (document === null && /\bETCD_NAME=/.test(text));
  return isEnvironment ? { form: 'environment', flags } : undefined;
}

export function isSetting(name: string): boolean {
  return ETCD_SETTINGS.has(name) || MEMBER_FLAGS.has(name);
}

function parseYaml(text: string): unknown {
  try {
    const { document, faults } = readYaml(text, YAML_OPTIONS);
    return faults.length === 0 ? document.toJS() : undefined;
  } catch {
    // The YAML has an alias without an anchor, or too many aliases.
    return undefined;
  }
}

function flagsOfFile(document: Record<string, unknown>): Map<string, string> {
  const flags = new Map<string, string>();
  const add = (name: string, value: unknown): void => {
    const isDuration = typeof value === 'bigint' && ETCD_SETTINGS.get(name)?.type === 'duration';
    const text = isDuration
      ? durationText(value)
      : isRecord(value)
        ? JSON.stringify(Object.keys(value))
        : textOf(value);
    if (text !== '') flags.set(name, text);
  };
  // The two `*-transport-security` sections are flattened to flags, such as `peer-cert-file`.
  for (const [key, value] of Object.entries(document)) {
    if (!key.endsWith('-transport-security')) add(key, value);
    else if (isRecord(value)) {
      for (const [inner, innerValue] of Object.entries(value)) {
        const found = [...ETCD_SETTINGS].find(([, setting]) => setting.section === key && setting.key === inner);
        add(found?.[0] ?? `${key}.${inner}`, innerValue);
      }
    }
  }
  return flags;
}

function configOfPod({ spec }: Record<string, unknown>): MemberConfig | undefined {
  for (const container of listOf(isRecord(spec) ? spec['containers'] : []).filter(isRecord)) {
    const words = [...listOf(container['command']), ...listOf(container['args'])].map(textOf);
    if (container['name'] !== 'etcd' && !/(?:^|\/)etcd$/.test(words[0] ?? '')) continue;
    // A variable from `valueFrom` is unknown here, so it is kept as the reference `$(NAME)`.
    const variables = listOf(container['env'])
      .filter(isRecord)
      .map(({ name, value, valueFrom }) => [
        textOf(name),
        valueFrom === undefined ? textOf(value) : `$(${textOf(name)})`,
      ]);
    const flags = new Map([...flagsOfVariables(Object.fromEntries(variables)), ...flagsOfWords(words)]);
    return flags.size === 0 ? undefined : { form: 'pod', flags };
  }
  return undefined;
}

function flagsOfVariables(variables: Record<string, string | undefined>): Map<string, string> {
  const flags = new Map<string, string>();
  for (const [variable, value = ''] of Object.entries(variables)) {
    if (ARGUMENT_VARIABLES.includes(variable)) {
      // Split at blanks outside quotes, and remove the quotes.
      const words = (value.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? []).map((word) => word.replaceAll(/["']/g, ''));
      for (const [name, text] of flagsOfWords(words)) flags.set(name, text);
    } else if (/^ETCD_(?!OPS_)/.test(variable) && value !== '') {
      flags.set(variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'), value);
    }
  }
  return flags;
}

/** Reads `--name=value`, `--name value` and `--switch`, with one dash or two, as Go does. */
export function flagsOfWords(words: readonly string[]): Map<string, string> {
  const flags = new Map<string, string>();
  for (const [index, word] of words.entries()) {
    const [, name, inlineValue] = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) continue;
    const next = words[index + 1];
    // A flag that is followed by another flag, or by nothing, is a switch.
    const value = inlineValue ?? (next === undefined || /^--?[a-z]/.test(next) ? 'true' : next);
    if (value !== '') flags.set(name, value);
  }
  return flags;
}

/** Reads and parses the file, in which only comments may be undecodable. */
function readDecoded(path: string): { text: string; config: MemberConfig | undefined } {
  const file = { en: `--member-config ${path}`, zh: `--member-config ${path}` };
  try {
    const text = decodeLines(readBytes(path));
    const config = parseMemberConfig(text);
    const [name] = [...(config?.flags ?? [])].find(([, value]) => isUndecodable(value)) ?? [];
    if (name !== undefined) {
      const { en, zh } = undecodableReason(name);
      throw new UsageError([{ message: { en: `${file.en}: ${en}`, zh: `${file.zh}：${zh}` }, remedy: TEXT_REMEDY }]);
    }
    // A setting with an undecodable name would be lost. systemd's comments may also begin with a semicolon.
    requireDecoded(text.replaceAll(/(?:^;|(?<!\S)#)[^\n]*/gm, ''));
    return { text, config };
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw new UsageError([{ message: error.describe(file), remedy: error.remedy }]);
  }
}

function readBytes(path: string): Buffer {
  let problem: LocalizedText;
  try {
    const stats = statSync(path);
    // Accept only a regular file. It is read both before and after the cluster is changed, and a pipe can be read only once.
    if (stats.isFile() && stats.size <= FILE_BYTES_MAX) return readFileSync(path);
    problem = { en: 'is not a regular file, or is larger than 1 MiB', zh: '不是普通文件，或超过 1 MiB' };
  } catch (error) {
    const reason = reasonText(error);
    problem = { en: `cannot be read: ${reason.en}`, zh: `无法读取：${reason.zh}` };
  }
  throw refused(path, problem);
}

function refused(path: string, problem: LocalizedText): UsageError {
  return new UsageError([
    {
      message: { en: `--member-config ${path} ${problem.en}`, zh: `--member-config ${path} ${problem.zh}` },
      remedy: {
        en: "Specify a copy of the member's etcd.conf.yml, of its file with ETCD_ environment variables, or of kubeadm's etcd.yaml.",
        zh: '请指定该成员的 etcd.conf.yml、含 ETCD_ 变量的环境文件，或 kubeadm 的 etcd.yaml 的副本。',
      },
    },
  ]);
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(',');
  return ['string', 'number', 'bigint', 'boolean'].includes(typeof value) ? String(value) : '';
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
