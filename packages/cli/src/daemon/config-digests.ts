import { hash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { TEXT_REMEDY } from '@etcd-ops/core';
import { flagsOf, settingsByName } from '../options/flag-index.ts';
import { snapshotFlags } from './snapshot-flags.ts';

const FILE_BYTES_MAX = 1024 * 1024;

/**
 * Returns a digest of each daemon setting in a configuration file, so that edits of comments or of other commands' settings are ignored.
 * Returns undefined for a pipe, and for a file that this process cannot read.
 */
export async function readConfigDigests(
  path: string | undefined,
): Promise<{ file: string; digests: Record<string, string> } | undefined> {
  if (path === undefined || /^\/dev\/(?:stdin$|fd\/)/.test(path)) return undefined;
  const settings = await readSettings(path).catch(() => undefined);
  if (settings === undefined) return undefined;
  // `names` are the settings that the daemon reads.
  const names = settingsByName(flagsOf({ flags: snapshotFlags }));
  const digests = Object.entries(settings)
    .filter(([name]) => names.has(name))
    .map(([name, value]) => [name, hash('sha256', String(value))] as const);
  return { file: resolve(path), digests: Object.fromEntries(digests) };
}

/** Returns the top-level settings of the file, overridden by its section `snapshot`. */
async function readSettings(path: string): Promise<Record<string, unknown> | undefined> {
  if (!(await stat(path)).isFile()) return undefined;
  const { readSettingsText, readYaml } = await import('@etcd-ops/service-kit/settings-files');
  const text = await readSettingsText(path, {
    code: 'USAGE',
    bytesMax: FILE_BYTES_MAX,
    mayBeEmpty: true,
    remedy: TEXT_REMEDY,
  });
  const { snapshot, ...topLevel } = (readYaml(text, { uniqueKeys: false }).document.toJS() ?? {}) as Record<
    string,
    unknown
  >;
  // Skip the per-command sections. They are recognised by value type, because a section such as `ui` can share its name with a flag.
  const shared = Object.entries(topLevel).filter(([, value]) => typeof value !== 'object' || Array.isArray(value));
  return { ...Object.fromEntries(shared), ...(typeof snapshot === 'object' && snapshot) };
}
