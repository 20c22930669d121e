export { hashed, sampleCluster, sampleFacts, type SampleMember } from './sample-members.ts';
export { sampleProblems } from './sample-problems.ts';
