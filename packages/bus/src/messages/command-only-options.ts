const because = (reason: string, names: string): [string, string][] => names.split(' ').map((name) => [name, reason]);

/** The options of `etcd-ops restore` that a NATS request does not support, each with the reason that the error message gives. */
export const COMMAND_ONLY_OPTIONS: ReadonlyMap<string, string> = new Map([
  ...because('every request names its cluster in "cluster"', 'clusterName'),
  ...because('etcdops.plan takes the same request, and needs fewer rights', 'plan'),
  ...because('a file needs a folder for its receipt, so give "snapshotFile":true with "dataDir"', 'toFile'),
  ...because('"keepHistory" does the same', 'autoCompactionMode autoCompactionRetention'),
  ...because('a request cannot make a restorer read files of its host', 'fromFile fromVersion memberConfig'),
  ...because('NATS stores requests, so give bcrypt hashes in "passwordHashes":{"root":"$2b$..."}', 'keepPassword'),
  ...because('a request cannot choose who owns files on the host of a restorer', 'owner'),
  ...because('the certificates and keys of a host are restored on that host', 'filesTo filesHost filesOverwrite'),
  ...because('a request cannot make a restorer replace the data of an etcd', 'replace'),
  ...because('a restorer does not write the checkpoint of a mirror', 'forMirror'),
  ...because('a restorer has its own keys and scratch space', 'identityFile identityCommand tempDir'),
  ...because(
    'a restorer reads the store of the cluster, or its "destination", as it is configured and as it is now',
    'storageProvider bucket layout storeFolder storeEndpoint storeRegion storeAccount storeAddressing storeCacert ' +
      'storeInsecureSkipVerify storeCredentialsDir storeCredentialsFile storeProfile storeChecksums storeAsOf ' +
      'storeSse storeSseKmsKeyId',
  ),
  ...because(
    'a request has already reached the fleet',
    'stateDir nats natsTokenFile natsUser natsPasswordFile natsNkey natsCreds natsCacert natsCert natsKey ' +
      'natsOpsUser natsOpsPasswordFile natsOpsNkey natsOpsCreds',
  ),
  ...because('replies are JSON, and etcdops.job shows the progress', 'output progress'),
  ...because(
    'the command ignores it, and accepts it only for scripts of other tools',
    'maxTxnOps maxCallSendMessageSize maxRequestBytes etcdConnectionTimeout etcdSnapshotTimeout etcdDefragTimeout ' +
      'maxParallelChunkUploads minChunkSize serviceEndpoints',
  ),
]);
