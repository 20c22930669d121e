import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const ROOT = join(import.meta.dirname, '..', '..', '..', '..');

/** The commits of the two previous releases, the older one first. */
const COMMITS = { '0.10': 'a6cbecf36', '0.11': 'ce2786b80' };
export type Release = keyof typeof COMMITS;
export const RELEASES = Object.keys(COMMITS) as Release[];

const BUILD = `
  git archive --output "$root/source.tar" "$commit"
  tar -xf "$root/source.tar" -C "$root"
  mkdir "$root/.tools"
  ln -s "$PWD/.tools/js" "$root/.tools/js"
  . "$root/tools/launch/bootstrap.sh"
  ensure_node
  ensure_libraries
  ensure_program
  printf %s "$main"
`;

/** Bundles a release in an empty folder, with its own launcher and libraries. Returns the file that Node runs. */
export async function buildRelease(release: Release, folder: string): Promise<string> {
  const env = { ...process.env, root: folder, commit: COMMITS[release] };
  return (await promisify(execFile)('sh', ['-ec', BUILD], { cwd: ROOT, env })).stdout;
}
