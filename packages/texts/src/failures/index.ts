export {
  describeFailure,
  describeWithDetails,
  failureInLanguage,
  failureLine,
  failureLineZh,
  failureTexts,
  generalTexts,
  type FailureDescription,
  type FailureTexts,
} from './describe-failure.ts';
export { withDetailsOf, withReasonZh } from './quoted-details.ts';
