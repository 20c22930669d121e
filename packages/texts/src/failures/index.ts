export {
  describeFailure,
  failureInLanguage,
  failureLine,
  failureTexts,
  generalTexts,
  type FailureDescription,
  type FailureTexts,
} from './describe-failure.ts';
