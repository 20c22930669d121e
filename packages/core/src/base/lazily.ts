/**
 * Creates a value when it is first requested, and returns the same value from then on. It is used for the schemas of stored documents,
 * because most commands need only one or two of them. Building all schemas would take longer than reading a small repository.
 */
export function lazily<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => (made ??= { value: make() }).value;
}
