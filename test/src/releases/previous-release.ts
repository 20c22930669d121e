import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const ROOT = join(import.meta.dirname, '..', '..', '..');

/** The only release from which an upgrade is supported. */
export const PREVIOUS_RELEASE = { version: '0.11', commit: 'ce2786b80' };

/** The release pins its own versions of Node and pnpm. The build uses those of this checkout instead, which saves two downloads. */
const BUILD = `
  git archive --output "$root/source.tar" "$commit"
  tar -xf "$root/source.tar" -C "$root"
  mkdir "$root/.tools"
  ln -s "$PWD/.tools/js" "$root/.tools/js"
  . "$root/tools/launch/bootstrap.sh"
  pnpm_config_pm_on_fail=ignore ensure_libraries
  ensure_program
  printf %s "$main"
`;

/** Returns the reason to skip a test if Git does not have the release, as in a shallow clone or an unpacked archive. */
export function missingPreviousRelease(): string | undefined {
  const { version, commit } = PREVIOUS_RELEASE;
  const { status } = spawnSync('git', ['cat-file', '-e', `${commit}^{tree}`], { cwd: ROOT });
  return status === 0 ? undefined : `this clone does not have the commit ${commit} of release ${version}`;
}

/** Bundles the release in an empty folder, with its own libraries. Returns the file that Node runs. */
export async function buildPreviousRelease(folder: string): Promise<string> {
  const env = { ...process.env, root: folder, commit: PREVIOUS_RELEASE.commit };
  return (await promisify(execFile)('sh', ['-ec', BUILD], { cwd: ROOT, env })).stdout;
}
