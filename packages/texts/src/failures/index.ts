export { describeFailureIn, describeFailure, failureLine, type FailureDescription } from './describe-failure.ts';
