export { asFailure, pinFull, storedByServices, takeFull } from './take-full.ts';
