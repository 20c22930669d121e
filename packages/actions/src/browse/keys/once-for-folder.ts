const SLASH = 0x2f;

/**
 * Wraps `find` so that it runs only once for consecutive keys of one folder. The result can be reused, because all Kubernetes objects in a
 * folder have the same kind and namespace.
 */
export function onceForFolder<Found>(find: (key: Buffer) => Found): (key: Buffer) => Found {
  let folder = Buffer.alloc(0);
  let found: Found | undefined;
  return (key) => {
    const { length } = folder;
    const isSame =
      length > 0 &&
      key.length > length &&
      key.compare(folder, 0, length, 0, length) === 0 &&
      key.indexOf(SLASH, length) === -1;
    if (isSame) return found as Found;
    const end = key.lastIndexOf(SLASH) + 1;
    found = find(key);
    // A key that ends with a slash is not a Kubernetes object, so its result is not reused.
    folder = end === key.length ? Buffer.alloc(0) : Buffer.from(key.subarray(0, end));
    return found;
  };
}
