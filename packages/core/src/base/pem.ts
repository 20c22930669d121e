import type { LocalizedText } from './localized-text.ts';
import { decodeText, isUndecodable } from './text-file.ts';

export type PemUse = 'certificates' | 'key';

/** Explains why a file contains no usable certificate or key, and how to fix it. Callers put the file name before `message`. */
export class UnusablePemError extends Error {
  override readonly name = 'UnusablePemError';
  readonly reason: LocalizedText;
  readonly remedy: LocalizedText;

  constructor(reason: LocalizedText, remedy: LocalizedText) {
    super(reason.en);
    this.reason = reason;
    this.remedy = remedy;
  }
}

/** Matches one block, and captures its label, such as `CERTIFICATE`, and its body. */
const PEM_BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----/gs;
/** RFC 7468 wraps lines at 64 characters, and OpenSSL rejects longer lines in some cases. */
const LINE_LENGTH = 64;

/**
 * Reads certificates or a private key, and returns them in a form that OpenSSL accepts. It handles the forms in which users save them:
 * indented as in a YAML file, with other line endings, on one line, or with `\n` for line breaks as in JSON.
 * @throws UnusablePemError.
 */
export function readPem(bytes: Uint8Array, use: PemUse): string {
  const text = decodeText(bytes).replaceAll(/(?:\\r)?\\n/g, '\n');
  const blocks = [...text.matchAll(PEM_BLOCK)].map(([, label = '', body = '']) => ({ label, body }));
  if (blocks.length === 0) throw noBlocksError(text, use);
  requireWantedBlock(
    blocks.map(({ label }) => label),
    use,
  );
  const wanted = blocks.filter(({ label }) => isWanted(label, use));
  const encrypted = wanted.find(
    ({ label, body }) => label.startsWith('ENCRYPTED') || /Proc-Type:.*ENCRYPTED/.test(body),
  );
  if (encrypted !== undefined) {
    throw new UnusablePemError(
      {
        en: 'the key is encrypted with a password, which etcd-ops cannot ask for',
        zh: '私钥有密码保护，而 etcd-ops 无法询问该密码',
      },
      {
        en: 'Decrypt it into a file that only this user may read: `openssl pkey -in <file> -out <new file>`.',
        zh: '请把它解密到只有当前用户可读的文件：`openssl pkey -in <文件> -out <新文件>`。',
      },
    );
  }
  if (wanted.some(({ body }) => isUndecodable(body))) {
    throw new UnusablePemError(
      { en: 'a byte between its BEGIN and END lines is not valid text', zh: 'BEGIN 与 END 行之间有不是有效文本的字节' },
      { en: 'Copy the file again from its source.', zh: '请从来源处重新复制该文件。' },
    );
  }
  return wanted.map(renderBlock).join('');
}

function isWanted(label: string, use: PemUse): boolean {
  return use === 'key'
    ? /^(?:RSA |EC |DSA |ENCRYPTED )?PRIVATE KEY$/.test(label)
    : /^(?:X509 |TRUSTED )?CERTIFICATE$/.test(label);
}

/** Throws unless a block has the requested type. Other blocks, such as curve parameters, are allowed and skipped. */
function requireWantedBlock(labels: readonly string[], use: PemUse): void {
  if (labels.some((label) => isWanted(label, use))) return;
  if (labels.some((label) => label === 'PKCS7' || label === 'CMS')) {
    throw new UnusablePemError(
      { en: 'it is a PKCS #7 bundle (.p7b)', zh: '它是 PKCS #7 证书包（.p7b）' },
      {
        en: 'Extract the certificates from the file: `openssl pkcs7 -print_certs -in <file> -out <new file>`.',
        zh: '请从中取出证书：`openssl pkcs7 -print_certs -in <文件> -out <新文件>`。',
      },
    );
  }
  const isSwapped = labels.some((label) => isWanted(label, use === 'key' ? 'certificates' : 'key'));
  if (isSwapped) {
    throw new UnusablePemError(
      use === 'key'
        ? { en: 'it contains a certificate, but no private key', zh: '其中是证书，没有私钥' }
        : { en: 'it contains a private key, but no certificate', zh: '其中是私钥，没有证书' },
      {
        en: 'The paths of the certificate and the private key are swapped: exchange the two paths.',
        zh: '证书与私钥写反了：请对调。',
      },
    );
  }
  if (labels.includes('OPENSSH PRIVATE KEY')) {
    throw new UnusablePemError(
      { en: 'it is an OpenSSH key', zh: '它是 OpenSSH 的密钥' },
      {
        en: 'TLS needs a key in PKCS #8 format. Convert it with `openssl pkey`, or with `ssh-keygen -p -m PKCS8 -f <copy of the file>`.',
        zh: 'TLS 需要 PKCS #8：可用 `openssl pkey` 或 `ssh-keygen -p -m PKCS8 -f <文件的副本>` 转换。',
      },
    );
  }
  throw new UnusablePemError(
    {
      en: `it contains ${labels.join(', ')}, but ${use === 'key' ? 'no private key' : 'no certificate'}`,
      zh: `其中是 ${labels.join('、')}，没有${use === 'key' ? '私钥' : '证书'}`,
    },
    use === 'key'
      ? { en: 'Specify a private key in PEM format.', zh: '请指定 PEM 格式的私钥。' }
      : { en: 'Specify a certificate in PEM format.', zh: '请指定 PEM 格式的证书。' },
  );
}

function noBlocksError(text: string, use: PemUse): UnusablePemError {
  const what = use === 'key' ? { en: 'private key', zh: '私钥' } : { en: 'certificate', zh: '证书' };
  if (text.trim() === '') {
    return new UnusablePemError(
      { en: 'it is empty', zh: '它是空的' },
      { en: `Specify the file that contains the ${what.en} in PEM format.`, zh: `请指定 PEM 格式的${what.zh}文件。` },
    );
  }
  if (text.includes('-----BEGIN ')) {
    return new UnusablePemError(
      { en: `its ${what.en} has no END line, so the file is truncated`, zh: `${what.zh}没有结尾：文件被截断了` },
      {
        en: 'Copy the text again, including the -----BEGIN and -----END lines.',
        zh: '请重新复制，从 -----BEGIN 到 -----END 一行。',
      },
    );
  }
  const [command, part] = use === 'key' ? ['pkey', '-nodes'] : ['x509', '-nokeys'];
  const der = `openssl ${command} -inform DER`;
  return new UnusablePemError(
    { en: 'it contains nothing in PEM format', zh: '其中没有 PEM 格式的内容' },
    {
      en: `Specify the file that contains the ${what.en}, which begins with -----BEGIN. Convert DER with \`${der} -in <file>\`, .pfx and .p12 with \`openssl pkcs12 ${part} -in <file>\`, base64 with \`base64 -d <file>\`, and UTF-16 without a byte-order mark with \`iconv -f UTF-16LE -t UTF-8 <file>\`. Save the output in a new file.`,
      zh: `请指定${what.zh}文件；它以 -----BEGIN 开头。DER 用 \`${der} -in <文件>\` 转换，.pfx 与 .p12 用 \`openssl pkcs12 ${part} -in <文件>\`，base64 用 \`base64 -d <文件>\`，没有字节序标记（BOM）的 UTF-16 用 \`iconv -f UTF-16LE -t UTF-8 <文件>\`。请把输出保存为新文件。`,
    },
  );
}

function renderBlock({ label, body }: { label: string; body: string }): string {
  const lines = body.replaceAll(/\s+/g, '').match(new RegExp(`.{1,${LINE_LENGTH}}`, 'g')) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
