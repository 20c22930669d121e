/** Building blocks for the `uses` and `flagScopes` of command definitions. */
import type { IdleFlags } from './command-uses.ts';

/** Returns whether any of these options has a value other than `false`. */
export function isOn<Options extends object>(options: Options, ...keys: (keyof Options)[]): boolean {
  return keys.some((key) => options[key] !== undefined && options[key] !== false);
}

export function when<const Value>(condition: boolean, value: Value): Value | undefined {
  return condition ? value : undefined;
}

export function idleIf(condition: boolean, idle: IdleFlags): IdleFlags[] {
  return condition ? [idle] : [];
}

export const MAINTAINS_BACKUPS = { repository: 'finds', tendsBackups: true } as const;

export const KUBE_CONTEXT_SCOPE = { options: ['context'], needs: ['kubeconfig'] } as const;
export const POD_IMAGE_SCOPE = { options: ['etcdImage'], needs: ['startFiles'] } as const;
export const CONSOLE_SCOPE = {
  options: ['uiPort', 'uiAccessFile', 'allowWrites', 'writeClusters'],
  needs: ['ui'],
} as const;

export const STORE_BESIDE_FILE: IdleFlags = {
  // The options are listed one by one, instead of by their help section. That section also includes --temp-dir, which still has an effect
  // because it is used to unpack a file.
  options: ['storageProvider', 'bucket', 'clusterName', 'destination', 'layout', 'storeAsOf'],
  sections: ['store'],
  because: { en: 'the command reads a file, not a repository', zh: '读取的是文件，而不是仓库' },
};

/** Declares that the etcd connection flags have no effect without `flag`, which makes the command read the running cluster. */
export function etcdIdleWithout(flag: string): IdleFlags {
  return {
    sections: ['etcd'],
    because: {
      en: `without ${flag}, only backups are read, not the running cluster`,
      zh: `未指定 ${flag} 时只读取备份，不访问运行中的集群`,
    },
  };
}

/** Returns the auto-compaction flags that have no effect in combination with the other flags, such as --keep-history. */
export function idleHistoryFlags(options: { keepHistory?: unknown; autoCompactionRetention?: unknown }): IdleFlags[] {
  if (isOn(options, 'keepHistory')) {
    const because = { en: '--keep-history takes precedence', zh: '历史由 --keep-history 决定' };
    return [{ options: ['autoCompactionMode', 'autoCompactionRetention'], because }];
  }
  return idleIf(!isOn(options, 'autoCompactionRetention'), {
    options: ['autoCompactionMode'],
    because: {
      en: 'it only sets the unit of --auto-compaction-retention',
      zh: '它只是 --auto-compaction-retention 的单位',
    },
  });
}
