/** The compression codecs. Files store a codec's index in this list as its id, so new codecs may only be appended. */
export const CODECS = ['none', 'gzip', 'zlib', 'zstd'] as const;
export type Codec = (typeof CODECS)[number];

const SUFFIXES: Record<Codec, string> = { none: '', gzip: '.gz', zlib: '.zz', zstd: '.zst' };

/** The id of a codec in binary formats (docs/internals/FORMAT.md). */
export function codecId(codec: Codec): number {
  return CODECS.indexOf(codec);
}

/** The codec of an id; undefined when this version does not know it. */
export function codecOfId(id: number): Codec | undefined {
  return CODECS[id];
}

/** File name suffix: '', '.gz', '.zz' or '.zst'. */
export function codecSuffix(codec: Codec): string {
  return SUFFIXES[codec];
}

/** The codec whose suffix is exactly `suffix` ('' is 'none'). */
export function codecOfSuffix(suffix: string): Codec | undefined {
  return CODECS.find((codec) => SUFFIXES[codec] === suffix);
}
