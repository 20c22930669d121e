import type { DestinationSpec } from '@etcd-ops/bus';
import { EtcdOpsError, firstFailure, isEtcdOpsError, storeLocationKey, type Surface } from '@etcd-ops/core';
import { inEachLanguage, type LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';

/** The name of the secondary store that the --offsite flags describe. Other secondary stores can be configured only in a file. */
const OFFSITE = 'offsite-copy';
const CREDENTIALS_REMEDY = {
  en: 'Give working credentials for the off-site store with --offsite-credentials-file.',
  zh: '请用 --offsite-credentials-file 给出异地存储可用的凭证。',
};
const OFFSITE_FLAGS_HINT = {
  en: ' The off-site store is set with --offsite-bucket, --offsite-endpoint and --offsite-credentials-file.',
  zh: '异地存储由 --offsite-bucket、--offsite-endpoint 与 --offsite-credentials-file 设置。',
};

/** Rewrites the remedy of an error from the off-site store, so that it names the --offsite flags. Other errors are returned unchanged. */
export function withOffsiteFlags<Thrown>(
  thrown: Thrown,
  destination: Pick<DestinationSpec, 'name' | 'replica' | 'store'> | undefined,
): Thrown | EtcdOpsError {
  const error = firstFailure(thrown);
  if (destination?.name !== OFFSITE || destination.replica !== true || !isEtcdOpsError(error)) return thrown;
  const { code, message, facts, cause, retriable } = error;
  // Skip an error of another store, and an error that is already attributed to a store.
  if (facts['store'] !== storeLocationKey(destination.store) || facts['failedStore'] !== undefined) return thrown;
  const remedy = (say: Surface): LocalizedText => {
    // Replace the usual advice about credentials. It names environment variables and profiles that apply only to the primary store.
    if (code === 'STORE_CREDENTIALS') return CREDENTIALS_REMEDY;
    const originalRemedy = failureTexts(error, say).remedy;
    // For example, `--store-endpoint` becomes `--offsite-endpoint`, and `--bucket` becomes `--offsite-bucket`.
    const renamed = inEachLanguage((language) =>
      originalRemedy[language].replaceAll(
        /--(?:store-(?=endpoint|region|cacert|addressing)|(?=bucket))/g,
        '--offsite-',
      ),
    );
    // If the remedy names no flag, a sentence with the flags is added.
    return renamed.en === originalRemedy.en
      ? inEachLanguage((language) => originalRemedy[language] + OFFSITE_FLAGS_HINT[language])
      : renamed;
  };
  return EtcdOpsError.relayed(code, {
    message,
    remedy,
    facts: { ...facts, failedStore: 'offsite' },
    cause,
    isFinal: !retriable,
  });
}
