import { basename, dirname, resolve } from 'node:path';
import { withEtcdConfigRefused } from '@etcd-ops/actions/start-files';
import { checkClusterSpec, clusterSpecFields, type ClusterSpec } from '@etcd-ops/bus';
import { countValues, issueText } from '@etcd-ops/core';
import { NoPlainValue, plainValue, readSettingsText, readYaml } from '@etcd-ops/service-kit/settings-files';
import { type LocalizedText, UsageError, type UsageProblem } from '@etcd-ops/texts';
import { isNode, type Document, type LineCounter } from 'yaml';
import type { z } from 'zod';
import { coerceSettings, readWrittenSpec, withWrittenRules } from './written-spec.ts';
import { isPlain, withFleetDefaults } from './fleet-defaults.ts';
import { emptyFleetFileSchema, fleetFileSchema, type FleetFile } from './fleet-schema.ts';
import { resolveSettings } from './resolve-settings.ts';
import { resolveSpec } from './resolve-spec.ts';
import type { PresetName } from '@etcd-ops/texts/parse';

const SECOND_DOCUMENT = {
  problem: { en: 'a second YAML document begins here, after ---', zh: '--- 之后出现了第二个文档' },
  remedy: {
    en: 'List all clusters under one `clusters:` key, or put each YAML document in its own file.',
    zh: '请把所有集群写在同一个 `clusters:` 下，或每个文档单独存为一个文件。',
  },
};
const PLACEHOLDER = {
  problem: { en: 'the placeholder CHANGE-ME has not been replaced', zh: '模板中的 CHANGE-ME 尚未替换' },
  remedy: { en: 'Replace CHANGE-ME with your own value.', zh: '请把 CHANGE-ME 替换为实际的值。' },
};
/** 10,000 clusters with three endpoints and certificates each have about 2 MiB. `readYaml` limits the memory for a smaller file. */
const FILE_BYTES_MAX = 4 * 1024 * 1024;
/** Validation needs memory for each value, and each cluster gets a copy of the defaults. */
const [CLUSTER_VALUES_MAX, FLEET_VALUES_MAX] = [10_000, 600_000];
const PROBLEMS_MAX = 100;
const TOO_LARGE_REMEDY = {
  en: 'Move the settings that clusters share to `defaults`, or split the clusters into several fleets (docs/operations/fleet.md#many-clusters-up).',
  zh: '请把各集群共用的设置移到 `defaults`，或把集群拆分为多个 fleet（docs/zh/operations/fleet.md#many-clusters-up）。',
};
const DEFAULT_REMEDY = {
  en: 'Correct the value; docs/operations/fleet.md shows a complete example.',
  zh: '请更正该值；完整示例见 docs/zh/operations/fleet.md。',
};
/** The schema of a cluster in a fleet file. It omits `managedBy`, which only the program that registers a cluster may set. */
const fileSpecSchema = clusterSpecFields.omit({ managedBy: true }).check(checkClusterSpec);

export interface Fleet {
  settings: Omit<FleetFile, 'clusters' | 'defaults' | 'preset'>;
  clusters: ClusterSpec[];
  /** The clusters for which the file does not set `eventBytesMax`. */
  unsized: string[];
}

type Path = readonly PropertyKey[];

/**
 * Reads the clusters of a YAML file. Relative paths in the file are resolved against its directory. `mayBeEmpty` accepts `clusters: []`,
 * `preset` overrides the file's preset, and `refusesPlaceholder` rejects a CHANGE-ME that is not in a comment.
 * @throws UsageError listing the first 100 mistakes, each with its line and remedy; EtcdOpsError CONFIG_INVALID when the file cannot be read.
 */
export async function readFleetFile(
  path: string,
  options: { mayBeEmpty?: boolean; preset?: PresetName | undefined; refusesPlaceholder?: boolean } = {},
): Promise<Fleet> {
  const { mayBeEmpty = false, preset, refusesPlaceholder = false } = options;
  const text = await readFleetText(path, {
    en: 'Specify the file that lists the clusters with --config.',
    zh: '请用 --config 指定集群配置文件。',
  });
  const name = basename(path);
  // The line of the first placeholder, counted from 1, or 0 if there is none.
  const line = refusesPlaceholder ? text.split('\n').findIndex((one) => /^[^#]*CHANGE-ME/.test(one)) + 1 : 0;
  if (line > 0) throw invalidFile(name, [{ line, ...PLACEHOLDER }]);
  const origin = { name, directory: dirname(resolve(path)), preset };
  // The wrapper gives a specific error if the file is etcd's own configuration file.
  return withEtcdConfigRefused(name, text, () => openReader(text, origin).read({ mayBeEmpty }));
}

/** Reads the text of a fleet file, or standard input for `-`. `remedy` is the advice for a file that cannot be read. */
export function readFleetText(path: string, remedy: LocalizedText): Promise<string> {
  return readSettingsText(path, {
    code: 'CONFIG_INVALID',
    bytesMax: FILE_BYTES_MAX,
    openInput: () => process.stdin,
    remedy,
    tooLargeRemedy: TOO_LARGE_REMEDY,
  });
}

/** Parses the text of a fleet file, as `readFleetFile` does. */
export function parseFleet(text: string, origin: FileOrigin): Fleet {
  return openReader(text, origin).read();
}

/** Parses YAML text that contains either one cluster or a whole fleet file. It throws as `readFleetFile` does. */
export function parseClusters(text: string, origin: FileOrigin): ClusterSpec[] {
  return openReader(text, origin).readClusters();
}

interface FileOrigin {
  /** The name by which error messages refer to the file. */
  name: string;
  /** Base folder of relative paths. */
  directory: string;
  /** The preset given on the command line, which overrides the file's preset. */
  preset?: PresetName | undefined;
}

function openReader(text: string, origin: FileOrigin): FleetReader {
  const { document, lines, faults } = readYaml(text, { uniqueKeys: true, merge: true });
  if (faults.length > 0) {
    throw invalidFile(
      origin.name,
      faults.map(({ line, code, problem }) =>
        code === 'MULTIPLE_DOCS'
          ? { line, ...SECOND_DOCUMENT }
          : {
              line,
              problem,
              remedy:
                code === 'TOO_LARGE'
                  ? TOO_LARGE_REMEDY
                  : { en: 'Correct the YAML in that line.', zh: '请更正该处的 YAML。' },
            },
      ),
    );
  }
  return new FleetReader(document, lines, origin);
}

interface FleetProblem {
  line: number;
  problem: LocalizedText;
  remedy: LocalizedText;
}

/** Builds the error for an invalid file. It sorts the mistakes by line, because users correct them in that order. */
function invalidFile(name: string, problems: readonly FleetProblem[]): UsageError {
  return new UsageError(
    problems
      .toSorted((left, right) => left.line - right.line)
      .map(({ line, problem, remedy }): UsageProblem => {
        const message = {
          en: `${name}, line ${line}: ${problem.en}`,
          zh: `${name} 第 ${line} 行：${problem.zh}`,
        };
        return { message, remedy };
      }),
  );
}

class FleetReader {
  readonly #document: Document.Parsed;
  readonly #lines: LineCounter;
  readonly #origin: FileOrigin;
  readonly #problems: FleetProblem[] = [];

  constructor(document: Document.Parsed, lines: LineCounter, origin: FileOrigin) {
    this.#document = document;
    this.#lines = lines;
    this.#origin = origin;
  }

  read({ mayBeEmpty = false } = {}): Fleet {
    const schema = mayBeEmpty ? emptyFleetFileSchema : fleetFileSchema;
    const { value, faults } = coerceSettings(schema, withoutExtensions(this.#plainValue()));
    for (const { path, message } of faults) {
      this.#add(path, withPath(path.map(String).join('.'), message), DEFAULT_REMEDY);
    }
    const parsed = schema.safeParse(value);
    // Clusters are checked even if another setting is wrong, so that all mistakes are reported together.
    if (!parsed.success) this.#addIssues(parsed.error.issues, []);
    const { clusters: written, defaults, preset, ...settings } = parsed.data ?? extractClusters(value);
    const clusters = written.flatMap((cluster, index) =>
      this.#isFull() ? [] : this.#readCluster(cluster, { defaults, preset }, ['clusters', index]),
    );
    this.#addDuplicateNames(written);
    if (this.#problems.length > 0) throw invalidFile(this.#origin.name, this.#problems);
    const unsized = clusters
      .filter((_, index) => (written[index]!['eventBytesMax'] ?? defaults['eventBytesMax']) === undefined)
      .map(({ name }) => name);
    return { settings: resolveSettings(settings, this.#origin.directory), clusters, unsized };
  }

  readClusters(): ClusterSpec[] {
    if (this.#has(['clusters'])) return this.read().clusters;
    const value = this.#plainValue();
    if (isPlain(value)) {
      const clusters = this.#readCluster(value, { defaults: {} }, []);
      if (this.#problems.length === 0) return clusters;
    } else {
      this.#add(
        [],
        { en: 'this is not a cluster definition', zh: '这不是集群的配置' },
        {
          en: 'Give each cluster a name, endpoints and a store; docs/operations/fleet.md shows an example.',
          zh: '请填写 name、endpoints 和 store；示例见 docs/zh/operations/fleet.md。',
        },
      );
    }
    throw invalidFile(this.#origin.name, this.#problems);
  }

  #plainValue(): unknown {
    try {
      return this.#withinLimits(plainValue(this.#document));
    } catch (error) {
      if (!(error instanceof NoPlainValue)) throw error;
      throw invalidFile(this.#origin.name, [{ line: 1, problem: error.said, remedy: error.remedy }]);
    }
  }

  /** Refuses a file whose validation would need too much memory. */
  #withinLimits(value: unknown): unknown {
    const file = withoutExtensions(value);
    const { clusters, ...settings } = isPlain(file) ? file : { clusters: undefined, file };
    const shared = countValues((settings as { defaults?: unknown }).defaults);
    const sizes = [clusters].flat().map((cluster) => countValues(cluster) + shared);
    const largeAt = sizes.findIndex((size) => size > CLUSTER_VALUES_MAX);
    const refuse = (path: Path, problem: LocalizedText): never => {
      throw invalidFile(this.#origin.name, [{ line: this.#lineOf(path), problem, remedy: TOO_LARGE_REMEDY }]);
    };
    if (largeAt >= 0 || countValues(settings) > CLUSTER_VALUES_MAX) {
      refuse(largeAt < 0 ? [] : ['clusters', largeAt], {
        en: `these settings have more than ${CLUSTER_VALUES_MAX} values`,
        zh: `这些设置超过 ${CLUSTER_VALUES_MAX} 个值`,
      });
    }
    if (sizes.reduce((sum, size) => sum + size, 0) > FLEET_VALUES_MAX) {
      refuse(['clusters'], {
        en: `with their defaults, the clusters have more than ${FLEET_VALUES_MAX} values`,
        zh: `加上默认值后，各集群共有超过 ${FLEET_VALUES_MAX} 个值`,
      });
    }
    return value;
  }

  #isFull(): boolean {
    return this.#problems.length >= PROBLEMS_MAX;
  }

  /** Returns the spec of one cluster, or records its problems and returns an empty list. `prefix` is the cluster's path in the file. */
  #readCluster(
    written: Record<string, unknown>,
    { defaults, preset }: { defaults: Record<string, unknown>; preset?: PresetName | undefined },
    prefix: Path,
  ): ClusterSpec[] {
    const merged = withFleetDefaults(written, defaults, this.#origin.preset ?? preset);
    const read = readWrittenSpec(fileSpecSchema, merged, { directory: this.#origin.directory, isNew: true });
    if (read.spec !== undefined) return [resolveSpec(withWrittenRules(read.spec, merged), this.#origin.directory)];
    this.#addIssues(read.issues, prefix, { written, defaults });
    // Despite its name, `schedules` has every mistake that was found outside the schema, such as a value that cannot be parsed.
    for (const { path: at, message } of read.schedules) {
      const path = this.#whereWritten(at, prefix, { written, defaults });
      this.#add(path, withClusterName(written, withPath(at.join('.'), message)), DEFAULT_REMEDY);
    }
    return [];
  }

  /** Reports duplicate cluster names. Two such clusters would share a repository, and destroy each other's backups. */
  #addDuplicateNames(written: readonly Record<string, unknown>[]): void {
    const firsts = new Map<unknown, number>();
    for (const [index, { name }] of written.entries()) {
      const first = firsts.get(name) ?? index;
      firsts.set(name, first);
      if (typeof name !== 'string' || first === index || this.#isFull()) continue;
      const line = this.#lineOf(['clusters', index, 'name']);
      this.#problems.push({
        line,
        problem: {
          en: `the cluster ${name} is already defined in line ${this.#lineOf(['clusters', first, 'name'])}`,
          zh: `集群 ${name} 已在第 ${this.#lineOf(['clusters', first, 'name'])} 行定义`,
        },
        remedy: {
          en: 'Give each cluster a unique name, because the name also identifies its repository.',
          zh: '请为每个集群使用不同的名称；它同时也是备份仓库的名称。',
        },
      });
    }
  }

  /** Records the issues of a schema. `merged` is given for a cluster, whose values may come from its own entry or from `defaults`. */
  #addIssues(
    issues: readonly z.core.$ZodIssue[],
    prefix: Path,
    merged?: { written: Record<string, unknown>; defaults: Record<string, unknown> },
  ): void {
    for (const issue of issues) {
      if (issue.code === 'unrecognized_keys') {
        for (const key of issue.keys) this.#addUnknownKey([...issue.path, key], prefix, merged);
        continue;
      }
      const path = this.#whereWritten(issue.path, prefix, merged);
      const at = issue.path.map(String).join('.');
      const missing = issue.code === 'invalid_type' && !this.#has(path);
      const problem = missing
        ? { en: `${at} is missing`, zh: `缺少 ${at}` }
        : {
            en: `${at === '' ? 'the file' : at}: ${issue.message}`,
            zh: `${at === '' ? '文件' : at}：${issueText(issue).zh}`,
          };
      const remedy = missing ? { en: `Add it: ${at}: ...`, zh: `请添加：${at}: ...` } : chooseRemedy(issue);
      this.#add(path, withClusterName(merged?.written, problem), remedy);
    }
  }

  #addUnknownKey(
    issuePath: Path,
    prefix: Path,
    merged: { written: Record<string, unknown>; defaults: Record<string, unknown> } | undefined,
  ): void {
    const path = this.#whereWritten(issuePath, prefix, merged);
    const at = issuePath.map(String).join('.');
    const problem = withClusterName(merged?.written, {
      en: `there is no setting '${at}'`,
      zh: `没有 '${at}' 这项设置`,
    });
    this.#add(path, problem, {
      en: 'Remove the setting, or correct its spelling; docs/operations/fleet.md shows a complete example.',
      zh: '请删除该项或更正拼写；完整示例见 docs/zh/operations/fleet.md。',
    });
  }

  /** Adds a problem unless it is already listed. A mistake in `defaults` is then reported once, and not for every cluster. */
  #add(path: Path, problem: LocalizedText, remedy: LocalizedText): void {
    if (this.#isFull()) return;
    const found = { line: this.#lineOf(path), problem, remedy };
    const inDefaults = path[0] === 'defaults';
    // Removes the prefix that `withClusterName` has added.
    const withoutName = (text: LocalizedText): string => text.en.replace(/^(the cluster .+?|a cluster): /, '');
    if (
      inDefaults &&
      this.#problems.some((one) => one.line === found.line && withoutName(one.problem) === withoutName(problem))
    ) {
      return;
    }
    this.#problems.push(found);
  }

  /** Finds where in the file a value was written: in the cluster's own entry, or in `defaults`. */
  #whereWritten(
    path: Path,
    prefix: Path,
    merged: { written: Record<string, unknown>; defaults: Record<string, unknown> } | undefined,
  ): Path {
    const own = [...prefix, ...path];
    if (merged === undefined || this.#has(own)) return own;
    const inDefaults = ['defaults', ...path];
    return this.#has(inDefaults) ? inDefaults : own;
  }

  #has(path: Path): boolean {
    return this.#document.hasIn(path);
  }

  /** Returns the line of the value, or of the nearest parent that exists in the file. */
  #lineOf(path: Path): number {
    for (let length = path.length; length > 0; length--) {
      const node: unknown = this.#document.getIn(path.slice(0, length), true);
      if (isNode(node) && node.range !== null && node.range !== undefined) {
        return this.#lines.linePos(node.range[0]).line;
      }
    }
    return 1;
  }
}

/** Removes keys that begin with `x-`. They contain values for YAML anchors, as in Docker Compose files. */
function withoutExtensions(value: unknown = {}): unknown {
  if (!isPlain(value)) return value ?? {};
  return Object.fromEntries(Object.entries(value).filter(([key]) => !key.startsWith('x-')));
}

/** Extracts the clusters from a file whose other settings are invalid. */
function extractClusters(value: unknown): FleetFile {
  const { clusters, defaults } = isPlain(value) ? value : {};
  const readable = Array.isArray(clusters) && clusters.every(isPlain);
  return { version: 1, clusters: readable ? clusters : [], defaults: isPlain(defaults) ? defaults : {} };
}

/** Suggests brackets for a missing list, and quotes where YAML has converted unquoted text to a number or a boolean. */
function chooseRemedy({ code, message }: z.core.$ZodIssue): LocalizedText {
  if (code === 'invalid_type') {
    if (message.endsWith('expected array, received string')) {
      return { en: 'Write the value as a list: [...].', zh: '请写成列表：[...]。' };
    }
    if (/expected string, received (?:number|boolean)$/.test(message)) {
      return { en: 'Write the value in quotes.', zh: '请加上引号。' };
    }
  }
  return DEFAULT_REMEDY;
}

function withPath(path: string, message: LocalizedText): LocalizedText {
  return { en: `${path}: ${message.en}`, zh: `${path}：${message.zh}` };
}

function withClusterName(written: Record<string, unknown> | undefined, { en, zh }: LocalizedText): LocalizedText {
  if (written === undefined) return { en, zh };
  const { name } = written;
  return typeof name === 'string'
    ? { en: `the cluster ${name}: ${en}`, zh: `集群 ${name}：${zh}` }
    : { en: `a cluster: ${en}`, zh: `某个集群：${zh}` };
}
