/** Returns the folder of the displaced host's store (`displacedStore`) that a key belongs to. That repository is read by itself. */
export function displacedFolder(key: string): string | undefined {
  return /^[^/]+\/displaced-\d+\//.exec(key)?.[0];
}
