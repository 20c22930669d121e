import { resolve } from 'node:path';
import {
  EtcdOpsError,
  isEtcdOpsError,
  KEY_NAMES,
  readSelectedProfile,
  readStoreEnvironment,
  type ObjectStore,
  type StoreEnvironment,
  type StoreSpec,
} from '@etcd-ops/core';
import { refuseMistakenFolder } from '@etcd-ops/daemon';
import { readStoredSpecs, type StoredConfiguration } from '@etcd-ops/daemon/stored-specs';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import type { InitContext } from './init-context.ts';
import { missingAnswer } from './questions.ts';
import { mayAddCredentials, renewCredentials } from './renew-credentials.ts';
import { takeCredentials } from './shell-credentials.ts';

export interface ReachedStore {
  store: ObjectStore;
  storeSpec: StoreSpec;
  clusters: StoredConfiguration[];
  /** The "access denied" error, if access to all of the bucket's folders is denied. It is then unknown whether there are backups. */
  denial?: EtcdOpsError | undefined;
  /** Set if the store is a local folder, although the user probably meant a remote store. */
  mistaken?: { folder: string; mistakenFor: string } | undefined;
}

type MistakenOption = { storeMistakenFor?: string };

const BUCKET_QUESTION = {
  en: 'Where should the backups be stored? Enter s3://bucket, oss://, az://, gs:// or a directory.',
  zh: '备份存放在哪里？请填写 s3://bucket、oss://、az://、gs:// 或一个目录。',
};
const SUDO_REMEDY = {
  en: 'Check the credentials. sudo removes the environment variables of your shell, so keep them with sudo --preserve-env=NAME, or pass --store-credentials-file.',
  zh: '请检查凭证。sudo 会丢弃 shell 的环境变量：请用 sudo --preserve-env=变量名 保留它们，或给出 --store-credentials-file。',
};
/** The names of the stores in prompts, by the prefix of their settings. */
const STORES = { store: { en: 'the store', zh: '存储' }, offsite: { en: 'the off-site store', zh: '异地存储' } };

/**
 * Connects to the backup store for `init`, and lists its clusters. The endpoint and credentials come from this shell's environment
 * variables or from prompts. They are saved in the draft of the configuration file, because the daemon will not have those variables.
 */
export async function reachStore(context: InitContext): Promise<ReachedStore> {
  const { draft, ask, given } = context;
  // The draft gets the folder's absolute path, which no longer shows the mistake.
  let mistakenFor = (given as MistakenOption).storeMistakenFor;
  if (!draft.has('bucket')) {
    draft.setDefault('bucket', await ask.text(BUCKET_QUESTION));
    if (!draft.has('bucket')) {
      throw missingAnswer({ en: 'No location for the backups is specified', zh: '尚未指定备份位置' }, '--bucket');
    }
    const answered = await draft.options();
    mistakenFor = (answered as MistakenOption).storeMistakenFor;
    draft.set('bucket', bucketUrl(answered));
  }
  const { storageProvider: provider, storeProfile } = await draft.options();
  if (provider === 'Local') {
    refuseServerFlags(context);
    const reached = await listClusters(context);
    mistakenFor ??= ((await draft.options()) as MistakenOption).storeMistakenFor;
    const mistaken = mistakenFor === undefined ? undefined : { folder: reached.storeSpec.bucket, mistakenFor };
    if (mistaken !== undefined) refuseMistakenFolder(mistaken, undefined);
    return { ...reached, mistaken };
  }

  const fromShell = await readStoreEnvironment(provider, context.environment, storeProfile);
  const hasCredentialFiles = draft.has('storeCredentialsDir', 'storeCredentialsFile');
  if (!hasCredentialFiles && (await mayAddCredentials(context, fromShell))) keepCredentials(context, fromShell);
  if (provider === 'S3' && hasCredentialFiles) {
    await keepSelectedProfile(context);
  }
  draft.setDefault('storeAccount', fromShell.account);
  draft.setDefault('storeCacert', fromShell.caFile && resolve(fromShell.caFile));
  if (!draft.has('storeEndpoint')) {
    draft.setDefault('storeEndpoint', fromShell.endpoint);
    draft.setDefault('storeRegion', fromShell.region);
  }
  // On a machine that is already set up, the shell's credentials may replace the saved ones.
  if (draft.earlier.has('bucket') && !draft.credentialSources.has('store')) {
    await renewCredentials(context, 'store', await readStoreEnvironment(provider, context.environment));
  }
  // A file of credentials may contain the endpoint or the region.
  if (!hasCredentialFiles && fromShell.path === undefined) await askForServer(context, provider, 'store');
  // Prompt for keys only during the first setup, and only if no credentials were found.
  if (
    !draft.has('storeCredentialsDir', 'storeCredentialsFile', 'storeProfile') &&
    !fromShell.isTemporary &&
    draft.earlier.size === 0
  ) {
    await askForKeys(context, KEY_NAMES[provider], 'store');
  }
  try {
    return await listClusters(context);
  } catch (error) {
    throw isEtcdOpsError(error, 'STORE_CREDENTIALS') ? explainRefusal(error, context) : error;
  }
}

function explainRefusal(
  { code, message, remedy, facts, cause }: EtcdOpsError,
  { draft, environment }: InitContext,
): EtcdOpsError {
  // Credentials that are not saved yet were read from a temporary file, so the message names their original source instead.
  const temporaryPath = draft.secrets.has(draft.secretPath('storeCredentialsFile'))
    ? facts['credentialsFrom']
    : undefined;
  const source = draft.credentialSources.get('store') ?? 'stdin';
  return EtcdOpsError.relayed(code, {
    message: temporaryPath === undefined ? message : message.replace(String(temporaryPath), source),
    facts: temporaryPath === undefined ? facts : { ...facts, credentialsFrom: source },
    ...(environment['SUDO_USER'] === undefined ? { remedy, cause } : { remedy: SUDO_REMEDY }),
  });
}

/** Adopts the server-side encryption setting of the other hosts, because the bucket's policy may reject every write without it. */
export async function adoptSse({ draft }: InitContext, reached: ReachedStore, recorded?: StoreSpec): Promise<void> {
  if (recorded === undefined || recorded.provider === 'Local' || recorded.sse === undefined) return;
  // If this store is a copy of another store, the settings recorded in it describe the original store. The original's server-side
  // encryption does not apply to the copy.
  const { provider, bucket } = reached.storeSpec;
  if (draft.has('storeSse') || recorded.provider !== provider || recorded.bucket !== bucket) return;
  draft.set('storeSse', recorded.sse.mode);
  draft.setDefault('storeSseKmsKeyId', recorded.sse.kmsKeyId);
  await reached.store.close?.();
  reached.storeSpec = storeSpec(await draft.options());
  reached.store = await openGivenStore(reached.storeSpec);
}

/** Saves the shell's credentials in the draft, or else its profile. Temporary credentials are not saved. */
function keepCredentials({ draft, warnings }: InitContext, fromShell: StoreEnvironment): void {
  if (fromShell.path === undefined && fromShell.isTemporary) {
    warnings.push({
      en: "The store's credentials are temporary, so they are not saved. To save permanent credentials, pass --store-credentials-file.",
      zh: '存储的凭证会过期，因此不予保存。如需长期凭证，请给出 --store-credentials-file。',
    });
  } else if ((fromShell.path ?? fromShell.keys) !== undefined) takeCredentials(draft, 'store', fromShell);
  else draft.setDefault('storeProfile', fromShell.profile);
}

/**
 * Saves the credentials of the AWS profile that AWS_PROFILE selects in this shell. The daemon does not have that variable, so it would
 * otherwise use a different profile from the credentials file.
 */
async function keepSelectedProfile({ given, draft, environment }: InitContext): Promise<void> {
  const file = environment['AWS_PROFILE'] && given.storeCredentialsFile;
  const selected = file && (await readSelectedProfile(file, environment));
  if (selected) {
    draft.setSecret('storeCredentialsFile', JSON.stringify(selected));
    draft.credentialSources.set('store', file);
  }
}

export async function askForServer(
  { draft, ask }: InitContext,
  provider: StoreSpec['provider'],
  of: keyof typeof STORES,
): Promise<void> {
  if ((provider !== 'S3' && provider !== 'OSS') || draft.has(`${of}Endpoint`, `${of}Region`)) return;
  const answer = await ask.text({
    en: `What is ${STORES[of].en}'s region, or the address of your own server (https://host:port)?`,
    zh: `${STORES[of].zh}所在的区域，或自建服务器的地址（https://主机:端口）是什么？`,
  });
  // An answer with a dot or a colon is an address. Any other answer is a region.
  draft.setDefault(/[.:]/.test(answer ?? '') ? `${of}Endpoint` : `${of}Region`, answer);
}

/** Prompts for credentials. `names` are the names of the key id and its secret. Without them, a service account's file is asked for. */
export async function askForKeys(
  { draft, ask }: InitContext,
  names: readonly [string, string] | undefined,
  of: keyof typeof STORES,
): Promise<void> {
  const [idName = 'serviceaccount.json', secretName] = names ?? [];
  const id = await ask.text({
    en: `What is ${STORES[of].en}'s ${idName}? Leave it empty if this machine uses a cloud IAM role.`,
    zh: `${STORES[of].zh}的 ${idName} 是什么？若本机已有云上的角色，请留空。`,
  });
  if (id === undefined) return;
  if (secretName === undefined) return draft.set(`${of}CredentialsFile`, resolve(id));
  const secret = await ask.secret({ en: `What is the matching ${secretName}?`, zh: `对应的 ${secretName} 是什么？` });
  draft.setSecret(`${of}CredentialsFile`, JSON.stringify({ [idName]: id, [secretName]: secret }));
}

function refuseServerFlags({ draft, given }: InitContext): void {
  const folder = draft.get('bucket')!;
  if ((given.storeEndpoint ?? given.storeRegion) !== undefined) {
    const message = {
      en: `${folder} is a local directory, but --store-endpoint or --store-region specifies a server`,
      zh: `${folder} 是本机目录，而 --store-endpoint 或 --store-region 指向一台服务器`,
    };
    throw missingAnswer(message, `--bucket s3://${folder.split('/').at(-1)}`);
  }
}

async function listClusters({ draft }: InitContext): Promise<ReachedStore> {
  const spec = storeSpec(await draft.options());
  const store = await openGivenStore(spec);
  const folders = await readStoredSpecs(store);
  const namedFolder = folders.find(({ cluster }) => cluster === draft.get('clusterName'));
  if (namedFolder?.denial !== undefined) {
    throw namedFolder.denial;
  }
  // Skip the folders to which access is denied. In a shared bucket, a daemon's IAM policy covers only its own cluster's directory.
  const clusters = folders.filter(({ denial }) => denial === undefined);
  const isUnknown = clusters.length === 0 && !draft.has('clusterName');
  return { store, storeSpec: spec, clusters, denial: isUnknown ? folders[0]?.denial : undefined };
}
