/**
 * One version of a key in a versioned bucket, or the record of its deletion. Providers record a deletion in three ways:
 *
 * - S3 and OSS add a delete marker, which is a version without content.
 * - Google Cloud Storage notes at each generation when it stopped being the live one (`endedAtMs`).
 * - Azure Blob notes nothing. The key has versions and none of them is current, so the time of the deletion is unknown.
 */
export interface ObjectVersion {
  /**
   * The provider's version id or generation. Ids cannot be sorted by their text. In a bucket without versioning, an object still has an id,
   * such as `null`.
   */
  versionId: string;
  /**
   * When the version was written, in milliseconds by the store's clock. It has the precision that the store reports, so it may have a
   * fraction.
   */
  createdAtMs: number;
  /** Orders versions of a key that have the same `createdAtMs`, if the listing does not order them. A newer version has a higher number. */
  ordinal?: number;
  /** When the version was deleted or replaced, if the provider reports it. */
  endedAtMs?: number;
  /** Whether this is the version that a request without a version id returns. For a delete marker, whether it currently hides the key. */
  isCurrent: boolean;
  isDeleteMarker: boolean;
  /** 0 for a delete marker. */
  bytes: number;
  /** A digest from the listing (ETag or MD5). Equal tags mean equal content, but different tags do not imply different content. */
  contentTag?: string;
}

/** All versions that a bucket still has of one key, oldest first. */
export interface KeyHistory {
  key: string;
  versions: ObjectVersion[];
}

/**
 * Returns the version that was current at a time, or undefined if the key did not exist then. If the key was deleted at an unknown time, it
 * is treated as still present. For a recovery, an extra object is safer than a missing one.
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
