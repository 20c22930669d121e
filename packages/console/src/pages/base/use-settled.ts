import { useEffect, useState } from 'react';

/** Debounces typed text: returns it once it has not changed for `ms`. The first result is empty. */
export function useSettled(text: string, ms: number): string {
  const [settled, setSettled] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), ms);
    return () => clearTimeout(timer);
  }, [text, ms]);
  return settled;
}
