export { fileName } from './start-files/member-file-name.ts';
export { renderEnvironment } from './start-files/render.ts';
export { type MemberStart, planStart } from './start-files/start-plan.ts';
export { writeStartFiles, type StartFiles } from './start-files/write-start-files.ts';
export { describeFailureIn, describeFailure, type FailureDescription } from './failures/describe-failure.ts';
