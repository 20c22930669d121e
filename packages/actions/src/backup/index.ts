export { asFailure, pinFull, requestFull, storedByServices, takeFull } from './take-full.ts';
