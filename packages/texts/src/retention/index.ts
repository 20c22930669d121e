export { describePolicy, describeSettings, summarizePolicy, type ShownRetention } from './describe-policy.ts';
