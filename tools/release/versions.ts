import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');

/** The files that contain the version of etcd-ops, with a regular expression for each way in which it is written. */
const VERSION_SITES: readonly { readonly files: readonly string[]; readonly version: RegExp }[] = [
  {
    files: ['package.json', '{packages,services,test,tools}/*/package.json', 'test/package.json', 'bench/package.json'],
    version: /(?<=^ {2}"version": ")[^"]+/gm,
  },
  { files: ['deploy/**/*.yaml', 'docs/**/*.md'], version: /(?<=\/etcd-ops:|^ +newTag: )\d+\.\d+\.\d+/gm },
  {
    files: ['README*.md', 'docs/**/{install,compose-fleet}.md'],
    version: /(?<=etcd-ops[-_](?:compose-)?|--version )\d+\.\d+\.\d+/gm,
  },
  { files: ['deploy/helm/*/Chart.yaml'], version: /(?<=^(?:appVersion|version): "?)\d+\.\d+\.\d+/gm },
];

/** Returns each occurrence of the version with its file, for example `package.json` and `0.2.0`. */
export function versions(): { path: string; version: string }[] {
  return VERSION_SITES.flatMap(({ files, version }) =>
    filesOf(files).flatMap((path) =>
      [...readFileSync(join(ROOT, path), 'utf8').matchAll(version)].map(([found]) => ({ path, version: found })),
    ),
  );
}

function setVersion(wanted: string): void {
  for (const { files, version } of VERSION_SITES) {
    for (const path of filesOf(files)) {
      const text = readFileSync(join(ROOT, path), 'utf8');
      const changed = text.replace(version, wanted);
      if (changed !== text) writeFileSync(join(ROOT, path), changed);
    }
  }
}

function filesOf(patterns: readonly string[]): string[] {
  return globSync([...patterns], { cwd: ROOT, exclude: ['**/node_modules'] }).toSorted();
}

// Prints the version, or sets it everywhere: node tools/release/versions.ts [0.3.0]
if (import.meta.main) {
  const [wanted] = process.argv.slice(2);
  if (wanted !== undefined && !/^\d+\.\d+\.\d+$/.test(wanted)) throw new Error(`${wanted} is no version like 0.3.0`);
  if (wanted !== undefined) setVersion(wanted);
  console.log(versions().find(({ path }) => path === 'package.json')!.version);
}
