import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { stat } from 'node:fs/promises';
import {
  checkCredentials,
  decodePassword,
  Identities,
  isEtcdOpsError,
  NotTextError,
  readBounded,
  readPem,
  readRecipients,
  UnusablePemError,
  type PemUse,
} from '@etcd-ops/core';
import { mistakenFolders, type ClusterSpec } from '@etcd-ops/bus';
import type { LocalizedText } from '@etcd-ops/texts';
import { describeMistakenFolder } from '@etcd-ops/texts/parse';
import type { Fleet } from './fleet-file.ts';

const FILE_BYTES_MAX = 1024 * 1024;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/**
 * Warns about files, such as certificates, that a cluster's configuration names and that this process cannot read or use. In a fleet, these
 * files have to be on the hosts that run the services, which may not include this host.
 */
export async function clusterFileWarnings(spec: ClusterSpec): Promise<LocalizedText[]> {
  const { tls = {}, auth, maintenanceAuth, encryption, store, destinations = [] } = spec;
  return [
    ...mistakenFolders(spec).map(({ folder, mistakenFor }) => describeMistakenFolder(folder, mistakenFor).whole),
    ...(await tlsWarnings('tls', tls)),
    ...(await secretWarnings('auth.passwordFile', auth?.passwordFile)),
    ...(await secretWarnings('maintenanceAuth.passwordFile', maintenanceAuth?.passwordFile)),
    ...(encryption === undefined ? [] : await warnIfFails('encryption', () => readRecipients(encryption))),
    ...(await storeWarnings('store', store)),
    ...(
      await Promise.all(destinations.map((one) => storeWarnings(`destinations.${one.name}.store`, one.store)))
    ).flat(),
  ];
}

/** Like `clusterFileWarnings`, for the files in the settings of the whole daemon. */
export async function settingsFileWarnings({ nats, identityFiles = [] }: Fleet['settings']): Promise<LocalizedText[]> {
  const { tokenFile, passwordFile, nkeyFile, credsFile, ...tls } = nats ?? {};
  return [
    ...(await tlsWarnings('nats', tls)),
    ...(await secretWarnings('nats.tokenFile', tokenFile)),
    ...(await secretWarnings('nats.passwordFile', passwordFile)),
    ...(await secretWarnings('nats.nkeyFile', nkeyFile)),
    ...(await secretWarnings('nats.credsFile', credsFile)),
    ...(identityFiles.length === 0
      ? []
      : await warnIfFails('identityFiles', () => Identities.fromFiles([...identityFiles]))),
  ];
}

async function storeWarnings(where: string, store: ClusterSpec['store']): Promise<LocalizedText[]> {
  if (store.provider === 'Local') return [];
  return [
    ...(await tlsWarnings(where, { caFile: store.caFile })),
    ...(await warnIfFails(`${where}.credentials`, () => checkCredentials(store))),
  ];
}

interface TlsFiles {
  caFile?: string | undefined;
  certFile?: string | undefined;
  keyFile?: string | undefined;
}

/** Checks each TLS file, and that the key matches the certificate. `where` is the path of the setting. The helpers add to `warnings`. */
async function tlsWarnings(where: string, { caFile, certFile, keyFile }: TlsFiles): Promise<LocalizedText[]> {
  const warnings: LocalizedText[] = [];
  const ca = await readPemOrWarn(`${where}.caFile`, caFile, { use: 'certificates', warnings });
  if (ca !== undefined) parseCertificates(`${where}.caFile: ${caFile}`, ca, warnings);
  const cert = await readPemOrWarn(`${where}.certFile`, certFile, { use: 'certificates', warnings });
  const certificate =
    cert === undefined ? undefined : parseCertificates(`${where}.certFile: ${certFile}`, cert, warnings)[0];
  const key = await readPemOrWarn(`${where}.keyFile`, keyFile, { use: 'key', warnings });
  const privateKey = key === undefined ? undefined : parseKey(`${where}.keyFile: ${keyFile}`, key, warnings);
  if (certificate !== undefined && privateKey !== undefined && !certificate.checkPrivateKey(privateKey)) {
    warnings.push({
      en: `${where}.keyFile: ${keyFile} is not the key of the certificate ${certFile}`,
      zh: `${where}.keyFile：${keyFile} 不是证书 ${certFile} 的私钥`,
    });
  }
  if ((certFile === undefined) !== (keyFile === undefined)) {
    warnings.push({
      en: `${where}: certFile and keyFile must be given together, but one of them is missing`,
      zh: `${where}：证书与私钥必须同时提供；缺少 certFile 或 keyFile`,
    });
  }
  return warnings;
}

/** Reads a PEM file. Returns undefined if no path is given. If the file is unusable, adds a warning and returns undefined. */
async function readPemOrWarn(
  where: string,
  path: string | undefined,
  { use, warnings }: { use: PemUse; warnings: LocalizedText[] },
): Promise<string | undefined> {
  const bytes = await readOrWarn(where, path, warnings);
  if (bytes === undefined) return undefined;
  try {
    return readPem(bytes, use);
  } catch (error) {
    if (!(error instanceof UnusablePemError)) throw error;
    warnings.push({
      en: `${where}: ${path}: ${error.message}. ${error.remedy.en}`,
      zh: `${where}：无法使用 ${path}：${error.reason.zh}。${error.remedy.zh}`,
    });
    return undefined;
  }
}

function parseCertificates(where: string, text: string, warnings: LocalizedText[]): X509Certificate[] {
  const found: X509Certificate[] = [];
  for (const block of text.match(CERTIFICATE) ?? []) {
    try {
      found.push(new X509Certificate(block));
    } catch {
      warnings.push({ en: `${where} contains a certificate that cannot be read`, zh: `${where} 中有无法读取的证书` });
    }
  }
  const expired = found.find(({ validTo }) => Date.parse(validTo) < Date.now());
  if (expired !== undefined) {
    warnings.push({
      en: `${where} contains a certificate that expired on ${expired.validTo}`,
      zh: `${where} 中的证书已于 ${expired.validTo} 过期`,
    });
  }
  return found;
}

function parseKey(where: string, text: string, warnings: LocalizedText[]): KeyObject | undefined {
  try {
    return createPrivateKey(text);
  } catch {
    warnings.push({ en: `${where} contains no readable private key`, zh: `${where} 中没有可读取的私钥` });
    return undefined;
  }
}

async function secretWarnings(where: string, path: string | undefined): Promise<LocalizedText[]> {
  const warnings: LocalizedText[] = [];
  const bytes = await readOrWarn(where, path, warnings);
  if (bytes === undefined) return warnings;
  try {
    if (decodePassword(bytes).trim() === '') {
      warnings.push({ en: `${where}: ${path} is empty`, zh: `${where}：${path} 为空` });
    }
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    const { en, zh } = error.describe({ en: `${where}: ${path}`, zh: `${where}：无法使用 ${path}` });
    warnings.push({ en: `${en}. ${error.remedy.en}`, zh: `${zh}。${error.remedy.zh}` });
  }
  return warnings;
}

/** Reads a file. Returns undefined if no path is given. If the file is unreadable, adds a warning and returns undefined. */
async function readOrWarn(
  where: string,
  path: string | undefined,
  warnings: LocalizedText[],
): Promise<Buffer | undefined> {
  if (path === undefined) return undefined;
  try {
    if (!(await stat(path)).isDirectory()) return await readBounded(path, FILE_BYTES_MAX);
    warnings.push({ en: `${where}: ${path} is a directory`, zh: `${where}：${path} 是目录` });
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'it failed';
    warnings.push({
      en: `${where}: ${path} cannot be read from this host (${code})`,
      zh: `${where}：本机无法读取 ${path}（${code}）`,
    });
  }
  return undefined;
}

async function warnIfFails(where: string, work: () => Promise<unknown>): Promise<LocalizedText[]> {
  try {
    await work();
    return [];
  } catch (error) {
    if (!isEtcdOpsError(error)) throw error;
    return [{ en: `${where}: ${error.message}`, zh: `无法使用 ${where}：${error.localizedMessage.zh}` }];
  }
}
