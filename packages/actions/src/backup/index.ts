export { asFailure, askForFull, pinFull, storedByServices, takeFull } from './take-full.ts';
