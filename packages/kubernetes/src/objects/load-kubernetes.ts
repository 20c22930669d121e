/** Readers of what API servers keep in etcd. Loaded when needed: the table of all kinds is large, and few commands use it. */
export async function loadKubernetes() {
  const [
    { describeLocation, locateIn },
    { readStoredObject },
    { selectObjects },
    { cleanManifest },
    { formatJson, parseJson },
    kindWords,
    { builtInSpellings, pluralsOf },
    { parseLabelSelector },
    { managersOf },
  ] = await Promise.all([
    import('./object-key.ts'),
    import('./read-stored-object.ts'),
    import('./select-objects.ts'),
    import('./clean-manifest.ts'),
    import('./json-text.ts'),
    import('./kind-words.ts'),
    import('./resources.ts'),
    import('./label-selector.ts'),
    import('./field-managers.ts'),
  ]);
  const { builtInKind, isOfGroup, KINDS_OF_ALL, parseKindWord } = kindWords;
  return {
    builtInKind,
    builtInSpellings,
    isOfGroup,
    KINDS_OF_ALL,
    managersOf,
    parseKindWord,
    parseLabelSelector,
    pluralsOf,
    describeLocation,
    locateIn,
    readStoredObject,
    selectObjects,
    cleanManifest,
    formatJson,
    parseJson,
  };
}

export type Kubernetes = Awaited<ReturnType<typeof loadKubernetes>>;
