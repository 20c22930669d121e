/**
 * One version of a key in a versioned bucket, or the record of its deletion. Providers record a deletion in three ways:
 *
 * - S3 and OSS add a delete marker, which is a version without content.
 * - Google Cloud Storage notes at each generation when it stopped being the live one (`endedAtMs`).
 * - Azure Blob notes nothing. The key has versions and none of them is current, so the time of the deletion is unknown.
 */
export interface ObjectVersion {
  /** The provider's id or generation. Its text has no order. An object of a bucket without versioning has an id too, such as `null`. */
  versionId: string;
  /** When it was written, in milliseconds by the store's clock and as exactly as the store tells it. It may have a fraction. */
  createdAtMs: number;
  /** Orders the versions of a key that have the same `createdAtMs`, where the listing does not. The newer one has the higher number. */
  ordinal?: number;
  /** When it was deleted or replaced, if the provider tells that. */
  endedAtMs?: number;
  /** It is what a request without a version id finds, or the delete marker that hides the key now. */
  isCurrent: boolean;
  isDeleteMarker: boolean;
  /** 0 for a delete marker. */
  bytes: number;
  /** A digest from the listing (ETag, MD5). Equal tags mean equal content; different tags prove nothing. */
  contentTag?: string;
}

/** All versions that a bucket still has of one key, oldest first. */
export interface KeyHistory {
  key: string;
  versions: ObjectVersion[];
}

/**
 * Returns the version that a reader found at that time; undefined if the key did not exist then. A key whose deletion has no time counts as
 * still there, because a rescue must rather show too much than too little.
 */
export function versionAt(versions: readonly ObjectVersion[], timeMs: number): ObjectVersion | undefined {
  const version = versions.findLast(({ createdAtMs }) => createdAtMs <= timeMs);
  if (version === undefined || version.isDeleteMarker) return undefined;
  return (version.endedAtMs ?? Infinity) <= timeMs ? undefined : version;
}

/** Returns the version that a reader finds now; undefined if the key is deleted. */
export function currentVersion(versions: readonly ObjectVersion[]): ObjectVersion | undefined {
  return versions.findLast(({ isCurrent, isDeleteMarker }) => isCurrent && !isDeleteMarker);
}
