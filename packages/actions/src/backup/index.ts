export { asFailure, askForFull, pinFull, storedByServices, takeFull, tellFailedAttempt } from './take-full.ts';
