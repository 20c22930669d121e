import { EtcdOpsError } from '../../base/errors.ts';
import { readPem, UnusablePemError } from '../../base/pem.ts';
import { readBounded } from '../../base/text-file.ts';

/** Maximum file size. The CA bundle of a whole system has some 250 kB. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;
const FILES_MAX = 64;
/** The last content of each file. The file is read before each request, and parsing a system's bundle costs more than the request. */
const parsed = new Map<string, { bytes: Uint8Array; pem: string }>();

/**
 * Reads the CA certificates for a store, as PEM.
 * @throws EtcdOpsError CONFIG_INVALID with the reason.
 */
export async function readStoreCertificates(path: string): Promise<string> {
  try {
    const bytes = await readBounded(path, FILE_BYTES_MAX);
    const known = parsed.get(path);
    if (known !== undefined && Buffer.compare(known.bytes, bytes) === 0) return known.pem;
    const pem = readPem(bytes, 'certificates');
    if (parsed.size >= FILES_MAX) parsed.clear();
    parsed.set(path, { bytes, pem });
    return pem;
  } catch (cause) {
    if (cause instanceof UnusablePemError) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `The CA certificates of the store, ${path}, cannot be used: ${cause.message}`,
          zh: `存储的 CA 证书 ${path} 无法使用：${cause.reason.zh}`,
        },
        remedy: cause.remedy,
        facts: { localFile: 'certificates' },
      });
    }
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The CA certificates of the store cannot be read from ${path}`,
        zh: `无法从 ${path} 读取存储的 CA 证书`,
      },
      remedy: (say) => ({
        en: `Specify a readable PEM file of certificates with ${say.option('store-cacert')}.`,
        zh: '请用 --store-cacert 指定可读的证书文件（PEM）。',
      }),
      facts: { localFile: 'certificates' },
      cause,
    });
  }
}
