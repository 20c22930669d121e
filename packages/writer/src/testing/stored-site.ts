import { clusterSpecSchema } from '@etcd-ops/bus';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { FenceFiles } from '../fence-file/fence-files.ts';

/** Returns a state directory, and a repository whose timelines 1 and 2 each have a full snapshot at revision 2. */
export async function storedSite() {
  const dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a', value: Buffer.from('b') }]]));
  for (const timeline of [1, 2]) await repository.addFull(dir.file('full'), { timeline });
  const store = { provider: 'Local', bucket: dir.file('store') };
  const spec = clusterSpecSchema.parse({ version: 1, name: 'test', endpoints: ['http://127.0.0.1:1'], store });
  return { repository, spec, files: new FenceFiles(dir.path, spec), [Symbol.asyncDispose]: () => dir.remove() };
}
