export { orderPin, pinFull, TAGGED_PIN_MS } from './order-pin.ts';
export { asFailure, askForFull, storedByServices, takeFull, tellFailedAttempt } from './take-full.ts';
