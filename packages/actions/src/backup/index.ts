export { checkedPinName, requireBackupName } from './pin-name.ts';
export { pinFull, requestPin, TAGGED_PIN_MS } from './request-pin.ts';
export { asFailure, askForFull, storedByServices, takeFull, tellFailedAttempt } from './take-full.ts';
