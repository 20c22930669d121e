import { existsSync } from 'node:fs';
import { readYaml } from '@etcd-ops/service-kit/settings-files';
import { ownText, UsageError, type LocalizedText } from '@etcd-ops/texts';
import { isMap, isScalar, Pair, Scalar, YAMLMap, type Document } from 'yaml';
import { readConfigFile, readConfigText } from '../settings/config-file.ts';
import { DAEMON_COMMAND } from '../daemon/snapshot-flags.ts';
import { flagName, type Command } from '../options/define-command.ts';
import { flagsOf, settingsByName } from '../options/flag-index.ts';
import type { SettingTexts } from './settings-draft.ts';

const HEADING = {
  en: ' Settings of etcd-ops. You can set any flag here, without its leading dashes: see `etcd-ops snapshot --help-all`.',
  zh: ' etcd-ops 的设置。命令的任何参数都可以去掉前面的横线写在这里：见 `etcd-ops snapshot --help-all`。',
};

/** The paragraphs of the file. Each has a comment, and contains the flags of the listed help sections. */
const PARAGRAPHS: readonly (LocalizedText & { sections: readonly string[] })[] = [
  { sections: ['repository', 'store', 'upload'], en: 'The location of the backups.', zh: '备份所在的位置。' },
  {
    sections: ['offsite'],
    en: 'The off-site copy. To read from it, pass --destination offsite-copy to a command.',
    zh: '异地副本；命令加上 --destination offsite-copy 即可读取。',
  },
  {
    sections: ['etcd'],
    en: 'The connection to etcd. The other members are discovered automatically.',
    zh: '访问 etcd 的入口；其他成员会由此找到。',
  },
  {
    sections: ['encryption'],
    en: 'Encryption. Each public key (recipient) has a private key, and any one of those private keys can decrypt all backups.',
    zh: '任一接收者的私钥都能解密全部备份。',
  },
  {
    sections: ['notify'],
    en: 'Where alerts are sent. To send a test message, run `etcd-ops notify test`.',
    zh: '出现问题时通知谁；可用 `etcd-ops notify test` 测试。',
  },
  {
    sections: ['retention'],
    en: 'Retention. The recommended preset takes a full snapshot every day, and can restore any point in time of the last week.',
    zh: '推荐的预设每天做一次全量备份，并保留一周内的每个时间点。',
  },
];
/**
 * The comment above the `snapshot` section of the file. That section holds the settings that fit none of the `PARAGRAPHS`. They are kept
 * out of the top level because some of them have a different meaning for other commands.
 */
const DAEMON_COMMENT = {
  en: 'Settings of the daemon. If `standby` is set, this daemon waits while the daemon on another host is active.',
  zh: '守护进程。设置了 standby 时，它会在另一台主机工作期间待命。',
};

/**
 * Returns the settings in a file that apply to `snapshot`, or none if the file does not exist.
 * @throws UsageError if the file is invalid.
 */
export async function readSettings(path: string, commands: readonly Command[]): Promise<SettingTexts> {
  if (!existsSync(path)) return new Map();
  const { values, problems } = await readConfigFile(path, DAEMON_COMMAND, commands);
  if (problems.length > 0) throw new UsageError(problems);
  return new Map(values.map(({ key, texts }) => [key, texts]));
}

/**
 * Returns the YAML of the configuration file at `path`, updated to `settings`. Existing entries are changed or removed in place, and new
 * ones are added in commented paragraphs. The user's comments and the settings of other commands stay.
 */
export async function renderSettings(
  path: string,
  settings: SettingTexts,
  commands: readonly Command[],
): Promise<string> {
  const earlier = await readSettings(path, commands);
  const text = existsSync(path) ? await readConfigText(path) : '';
  // With this schema every value is text, as it is for the flags.
  const document: Document = readYaml(text, { schema: 'failsafe', uniqueKeys: false }).document;
  if (!isMap(document.contents)) {
    document.commentBefore ??= ownText(HEADING);
    document.contents = new YAMLMap();
  }
  const topLevel = document.contents as YAMLMap;
  // Without quotes, YAML would read `null` and `~` as an empty value.
  const scalarOf = (one: string) =>
    Object.assign(new Scalar(one), /^(?:null|~)$/i.test(one) && { type: Scalar.QUOTE_SINGLE });
  const nodeOf = (texts: readonly string[]) =>
    texts.length === 1 ? scalarOf(texts[0]!) : document.createNode(texts.map(scalarOf));
  const byName = settingsByName(flagsOf(DAEMON_COMMAND));
  // 1. Update or remove the existing entries, at the top level and in the daemon's section. Entries of other commands get the key ''.
  for (const map of [topLevel, topLevel.get(DAEMON_COMMAND.name)].filter(isMap)) {
    map.items = map.items.filter((pair) => {
      const key = (isScalar(pair.key) && byName.get(String(pair.key.value))?.key) || '';
      const texts = settings.get(key);
      if (texts !== undefined && String(texts) !== String(earlier.get(key))) pair.value = nodeOf(texts);
      return texts !== undefined || !earlier.has(key);
    });
  }

  // 2. Add the new settings to their paragraphs. Those without a paragraph are grouped under `undefined`.
  const added = Map.groupBy(
    flagsOf(DAEMON_COMMAND).filter(({ key }) => settings.has(key) && !earlier.has(key)),
    ({ flag }) => PARAGRAPHS.find(({ sections }) => sections.includes(flag.section ?? '')),
  );
  const commentedKey = (name: string, comment: LocalizedText) =>
    Object.assign(new Scalar(name), { commentBefore: ` ${ownText(comment)}`, spaceBefore: topLevel.items.length > 0 });
  for (const paragraph of PARAGRAPHS) {
    for (const [index, { key, name }] of (added.get(paragraph) ?? []).entries()) {
      topLevel.add(new Pair(index === 0 ? commentedKey(name, paragraph) : name, nodeOf(settings.get(key)!)));
    }
  }
  // 3. Add the remaining settings to the daemon's section.
  for (const { key } of added.get(undefined) ?? []) {
    if (!topLevel.has(DAEMON_COMMAND.name)) {
      topLevel.add(new Pair(commentedKey(DAEMON_COMMAND.name, DAEMON_COMMENT), new YAMLMap()));
    }
    const section: unknown = topLevel.get(DAEMON_COMMAND.name, true);
    // An empty section is parsed as a scalar, and is replaced by a map that keeps its comment.
    if (isScalar(section) && !section.value) {
      topLevel.set(DAEMON_COMMAND.name, Object.assign(new YAMLMap(), { commentBefore: section.comment }));
    }
    topLevel.setIn([DAEMON_COMMAND.name, flagName(key)], nodeOf(settings.get(key)!));
  }
  return document.toString({ lineWidth: 0 });
}
