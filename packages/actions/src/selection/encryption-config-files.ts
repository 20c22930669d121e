import type { EncryptionConfig, RulesFault } from '@etcd-ops/kubernetes/encryption';
import { NoPlainValue, plainValue, readSettingsText, readYaml } from '@etcd-ops/service-kit/settings-files';
import { UsageError, type LocalizedText } from '@etcd-ops/texts';

const FILE_BYTES_MAX = 1024 * 1024;
const REMEDY: LocalizedText = {
  en: 'Specify the file that kube-apiserver reads with --encryption-provider-config.',
  zh: '请提供 kube-apiserver 通过 --encryption-provider-config 读取的文件。',
};

/**
 * Reads the EncryptionConfiguration of an API server, and older configurations with retired keys. Error messages never quote the files,
 * because they contain secrets.
 * @param isFound Set if the first file was found automatically, instead of being given by the user.
 * @returns undefined if no file is given.
 * @throws UsageError naming the file, and the line or field.
 */
export async function readEncryptionConfig(
  paths: readonly string[] = [],
  { isFound = false } = {},
): Promise<EncryptionConfig | undefined> {
  if (paths.length === 0) return undefined;
  const { EncryptionConfig, readEncryptionRules } = await import('@etcd-ops/kubernetes/encryption');
  const files = [];
  for (const path of paths) {
    const rules = readEncryptionRules(await readDocument(path));
    if ('fault' in rules) throw invalid(path, describeFault(rules));
    files.push(rules);
  }
  return new EncryptionConfig(files, isFound ? paths[0] : undefined);
}

async function readDocument(path: string): Promise<unknown> {
  const text = await readSettingsText(path, { code: 'USAGE', bytesMax: FILE_BYTES_MAX, remedy: REMEDY });
  const { document, faults } = readYaml(text, { uniqueKeys: true, merge: true });
  const line = faults[0]?.line;
  if (line !== undefined) {
    throw invalid(path, { en: `line ${line} is not valid YAML`, zh: `第 ${line} 行不是有效的 YAML` });
  }
  try {
    return plainValue(document);
  } catch (error) {
    if (!(error instanceof NoPlainValue)) throw error;
    throw invalid(path, { en: 'its YAML aliases cannot be resolved', zh: '无法解析其中的别名' });
  }
}

function describeFault({ fault, path }: RulesFault): LocalizedText {
  if (fault === 'kind') {
    return { en: '"kind: EncryptionConfiguration" is missing', zh: '缺少 "kind: EncryptionConfiguration"' };
  }
  // The path becomes a text such as `resources[0].providers`.
  const field = path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`))
    .join('')
    .slice(1);
  return fault === 'secret'
    ? {
        en: `${field} must be 32 bytes in base64 (AES also accepts 16 or 24 bytes)`,
        zh: `${field} 不是 32 字节（AES 也可为 16 或 24 字节）的 base64 编码`,
      }
    : { en: `${field} is missing or has the wrong format`, zh: `${field} 缺失或格式错误` };
}

function invalid(path: string, reason: LocalizedText): UsageError {
  const message = {
    en: `The encryption configuration ${path} is not valid: ${reason.en}`,
    zh: `加密配置 ${path} 无效：${reason.zh}`,
  };
  return new UsageError([{ message, remedy: REMEDY }]);
}
