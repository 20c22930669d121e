import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { isQuickWithServers } from './test-tiers.ts';

/** Matches test files that are small but run for minutes, because they call a drill that is defined elsewhere. */
const DRILLS = /\/(?:drill\.e2e|recipes\.e2e|undelete\.chaos|mirror\.chaos|storm\.chaos)\.test\.ts$/;

/**
 * Starts the long-running test files first. Without timings from an earlier run, vitest starts with the largest files. A drill, or a quick
 * test with servers, would then start last, and the other workers would wait for it.
 */
export class DrillsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const rank = ({ moduleId }: TestSpecification): number =>
      DRILLS.test(moduleId) || isQuickWithServers(moduleId) ? 0 : 1;
    const projects = Map.groupBy(sorted, ({ project }) => project.name);
    return [...projects.values()].flatMap((own) => own.toSorted((left, right) => rank(left) - rank(right)));
  }
}
