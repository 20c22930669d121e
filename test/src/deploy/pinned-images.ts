import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..', '..');
/** Matches an image with its tag after FROM or `image:`, also as the default of a variable of the Dockerfile or of Compose. */
const MENTION = /^(?:FROM |ARG \w+_IMAGE=| *(?:- )?image: (?:\$\{\w+:-)?)([a-z][\w./-]*):([\w.-]+)/gm;

export interface PinnedImage {
  file: string;
  name: string;
  tag: string;
  /** The line, up to the end of the tag. */
  line: string;
}

/** Returns each mention of another project's image in `deploy`. */
export function pinnedImages(): PinnedImage[] {
  return globSync(['deploy/Dockerfile', 'deploy/**/*.yaml'], { cwd: ROOT, exclude: ['deploy/helm/*/files'] })
    .toSorted()
    .flatMap((file) =>
      [...readFileSync(join(ROOT, file), 'utf8').matchAll(MENTION)].map(([line, name = '', tag = '']) => ({
        file,
        name,
        tag,
        line,
      })),
    )
    .filter(({ name }) => !name.endsWith('etcd-ops'));
}

/** Returns the image with the tag that we ship, such as `nats:2.15-alpine` for `nats`. */
export function pinnedImage(name: string): string {
  const found = pinnedImages().find((image) => image.name === name);
  if (found === undefined) throw new Error(`No file in deploy names the image ${name}`);
  return `${name}:${found.tag}`;
}

export const ETCD_IMAGE = pinnedImage('quay.io/coreos/etcd');
