const because = (reason: string, names: string): [string, string][] => names.split(' ').map((name) => [name, reason]);

/** The options of `etcd-ops restore` that a NATS request does not support, each with the reason that the error message gives. */
export const COMMAND_ONLY_OPTIONS: ReadonlyMap<string, string> = new Map([
  ...because('every request names its cluster in "cluster"', 'clusterName'),
  ...because('send the same request to etcdops.plan instead, which needs fewer permissions', 'plan'),
  ...because(
    'the restorer service needs a directory for the snapshot file and for its record of the restore, so use "snapshotFile":true with "dataDir"',
    'toFile',
  ),
  ...because('use "keepHistory" instead', 'autoCompactionMode autoCompactionRetention'),
  ...because('a request cannot make the restorer service read files on its host', 'fromFile fromVersion memberConfig'),
  ...because('NATS stores requests, so give bcrypt hashes in "passwordHashes":{"root":"$2b$..."}', 'keepPassword'),
  ...because('a request cannot choose who owns files on the host of the restorer service', 'owner'),
  ...because(
    'the certificates and keys of a host must be restored by running the command on that host',
    'filesTo filesHost filesOverwrite',
  ),
  ...because('a request cannot make the restorer service replace the data of an etcd', 'replace allowOtherCluster'),
  ...because('the restorer service does not write the key from which a mirror resumes (its checkpoint)', 'forMirror'),
  ...because(
    'the restorer service uses its own decryption keys and temporary directory',
    'identityFile identityCommand tempDir',
  ),
  ...because(
    'the restorer service always reads the current backups in the configured store of the cluster, or in the copy that "destination" names',
    'storageProvider bucket layout storeFolder storeEndpoint storeRegion storeAccount storeAddressing storeCacert ' +
      'storeInsecureSkipVerify storeCredentialsDir storeCredentialsFile storeProfile storeChecksums storeAsOf ' +
      'storeSse storeSseKmsKeyId',
  ),
  ...because(
    'the option selects how the command connects to NATS, and a request already arrives through NATS',
    'stateDir nats natsTokenFile natsUser natsPasswordFile natsNkey natsCreds natsCacert natsCert natsKey ' +
      'natsOpsUser natsOpsPasswordFile natsOpsNkey natsOpsCreds',
  ),
  ...because('replies are JSON, and etcdops.job shows the progress', 'output progress'),
  ...because(
    'the command ignores the option, and accepts it only so that scripts written for other tools keep working',
    'maxTxnOps maxCallSendMessageSize maxRequestBytes etcdConnectionTimeout etcdSnapshotTimeout etcdDefragTimeout ' +
      'maxParallelChunkUploads minChunkSize serviceEndpoints',
  ),
]);
