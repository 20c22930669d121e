import { createContext, useContext } from 'react';
import { useTexts } from '../base/preferences.ts';

/** Provides the name of the later point in time in a comparison. It is undefined when keys are compared with the current state. */
export const ComparedWith = createContext<string | undefined>(undefined);

/** Returns the name of the later side of a comparison. */
export function useLaterName(): string {
  const texts = useTexts();
  return useContext(ComparedWith) ?? texts.now;
}
