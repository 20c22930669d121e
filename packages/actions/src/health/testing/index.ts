export { hashed, sampleCluster, type SampleMember } from './sample-members.ts';
export { sampleProblems } from './sample-problems.ts';
