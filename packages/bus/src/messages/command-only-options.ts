const because = (reason: string, names: string): [string, string][] => names.split(' ').map((name) => [name, reason]);

/** The options of `etcd-ops restore` that a NATS request does not support, each with the reason that the error message gives. */
export const COMMAND_ONLY_OPTIONS: ReadonlyMap<string, string> = new Map([
  ...because('every request names its cluster in "cluster"', 'clusterName'),
  ...because('send the same request to etcdops.plan instead, which needs fewer permissions', 'plan'),
  ...because(
    'a snapshot file needs a directory for its restore receipt, so use "snapshotFile":true with "dataDir"',
    'toFile',
  ),
  ...because('use "keepHistory" instead', 'autoCompactionMode autoCompactionRetention'),
  ...because('a request cannot make a restorer read files on its host', 'fromFile fromVersion memberConfig'),
  ...because('NATS stores requests, so give bcrypt hashes in "passwordHashes":{"root":"$2b$..."}', 'keepPassword'),
  ...because('a request cannot choose who owns files on the host of a restorer', 'owner'),
  ...because(
    'the certificates and keys of a host must be restored by running the command on that host',
    'filesTo filesHost filesOverwrite',
  ),
  ...because('a request cannot make a restorer replace the data of an etcd', 'replace'),
  ...because('a restorer does not write the checkpoint of a mirror', 'forMirror'),
  ...because('a restorer uses its own decryption keys and temporary directory', 'identityFile identityCommand tempDir'),
  ...because(
    'a restorer reads the current contents of the configured store of the cluster, or of its "destination"',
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
