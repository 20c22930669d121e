import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { parse } from 'yaml';
import { type LocalizedText, UsageError, type UsageProblem } from '@etcd-ops/texts';
import { faultsOf, type ReadSpec, readSpecOrFaults } from '../run/spec-faults.ts';
import { readWrittenSpec, withWrittenRules } from './written-spec.ts';
import { resolveSpec } from './resolve-spec.ts';
import { withFleetDefaults } from './fleet-defaults.ts';

export interface SpecEdit {
  /** Assignments such as `snapshots.schedule=0 * * * *`. The value is parsed as YAML if it is valid YAML. */
  set: readonly string[];
  unset: readonly string[];
}

/** The fields that cannot be edited, because they identify the cluster's backups. A different name means a different repository. */
const FIXED_FIELDS = ['version', 'name', 'managedBy'];

/** Returns the edited spec, with relative paths resolved against `directory`. A UsageError lists every mistake with its field. */
export function editSpec(spec: ClusterSpec, edit: SpecEdit, directory: string): ClusterSpec {
  const edited = structuredClone(spec) as Record<string, unknown>;
  const assigned: Record<string, unknown> = {};
  const problems: UsageProblem[] = [];
  for (const [flag, written] of [
    ...edit.set.map((text) => ['--set', text] as const),
    ...edit.unset.map((text) => ['--unset', text] as const),
  ]) {
    // `--set` has the form `path=value`, and `--unset` has only the path. `pathEnd` is -1 if the `=` is missing.
    const pathEnd = flag === '--set' ? written.indexOf('=') : written.length;
    const path = written.slice(0, Math.max(0, pathEnd)).split('.');
    const problem = pathProblem(path, pathEnd);
    if (problem === undefined) {
      const value = flag === '--set' ? parseValue(written.slice(pathEnd + 1)) : undefined;
      for (const target of [edited, assigned]) assign(target, path, value);
    } else {
      const { said, remedy } = problem;
      problems.push({
        message: { en: `${flag} ${written}: ${said.en}`, zh: `${flag} ${written}：${said.zh}` },
        remedy,
      });
    }
  }
  if (problems.length > 0) throw new UsageError(problems);
  const read = readWrittenSpec(clusterSpecSchema, withFleetDefaults(edited), { directory, isNew: false });
  return resolveSpec(withWrittenRules(requireValid(read), assigned), directory);
}

/** @throws UsageError listing every mistake with the path of its field. */
export function checkSpec(value: unknown): ClusterSpec {
  return requireValid(readSpecOrFaults(clusterSpecSchema, value));
}

function requireValid(read: ReadSpec): ClusterSpec {
  if (read.spec !== undefined) return read.spec;
  throw new UsageError(
    faultsOf(read).map((issue): UsageProblem => {
      const at = issue.path.map(String).join('.');
      return {
        message: {
          en: `${at === '' ? 'the cluster' : at}: ${issue.message.en}`,
          zh: `${at === '' ? '集群' : at}：${issue.message.zh}`,
        },
        remedy: {
          en: 'Correct the value; `etcd-ops cluster show` prints all fields.',
          zh: '请更正该值；`etcd-ops cluster show` 会列出所有字段。',
        },
      };
    }),
  );
}

function pathProblem(
  path: readonly string[],
  pathEnd: number,
): { said: LocalizedText; remedy: LocalizedText } | undefined {
  // `__proto__` and `constructor` are refused, because assigning through them would change a prototype.
  if (pathEnd < 1 || path.some((part) => part === '' || part === '__proto__' || part === 'constructor')) {
    return {
      said: { en: 'this does not have the form path=value', zh: '不是 path=value 的形式' },
      remedy: {
        en: 'Write the change like --set snapshots.schedule="0 * * * *", or --unset snapshots.schedule.',
        zh: '请写成 --set snapshots.schedule="0 * * * *" 或 --unset snapshots.schedule。',
      },
    };
  }
  if (!FIXED_FIELDS.includes(path[0]!)) return undefined;
  return {
    said: { en: `${path[0]!} cannot be changed`, zh: `${path[0]!} 不能修改` },
    remedy: {
      en: 'Add a cluster with the new name, and remove this cluster. The existing backups stay under the old name.',
      zh: '请以新名称添加集群，再移除当前集群；已有备份仍保留在原名称下。',
    },
  };
}

/** Parses a value as YAML. Text that is not valid YAML, such as a cron schedule that begins with `*`, is used as written. */
function parseValue(written: string): unknown {
  try {
    return parse(written) as unknown;
  } catch {
    return written;
  }
}

/** Sets the value at a path, and creates missing parent objects. The value `undefined` deletes the field instead. */
function assign(target: Record<string, unknown>, path: readonly string[], value: unknown): void {
  let inner = target;
  for (const part of path.slice(0, -1)) {
    const next = inner[part];
    if (typeof next !== 'object' || next === null || Array.isArray(next)) {
      if (value === undefined) return;
      inner[part] = {};
    }
    inner = inner[part] as Record<string, unknown>;
  }
  const last = path.at(-1)!;
  if (value === undefined) delete inner[last];
  else inner[last] = value;
}
