/**
 * Returns the `displaced-<timeline>/` folder that contains a key, if any. Such a folder holds the backups of a displaced host (see
 * `displacedStore`), and is read as a separate repository.
 */
export function displacedFolder(key: string): string | undefined {
  return /^[^/]+\/displaced-\d+\//.exec(key)?.[0];
}
