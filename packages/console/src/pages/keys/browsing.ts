import { useEffect, useRef, useState, type RefObject } from 'react';
import { adjust, type Place } from '../base/place.ts';

export type TreeBy = 'object' | 'key';

/** How the keys of a cluster are browsed. It stays as it is when the reader changes between now and a moment, or to another moment. */
export interface Browsing {
  /** Text to search for. */
  text: string;
  setText: (text: string) => void;
  /** Searches the values, not the names. */
  inValues: boolean;
  setInValues: (inValues: boolean) => void;
  /** Undefined: by object if there are any. */
  by: TreeBy | undefined;
  setBy: (by: TreeBy) => void;
  /** What ends the names of folders in raw keys. */
  separator: string;
  setSeparator: (separator: string) => void;
  onlyDifferences: boolean;
  setOnlyDifferences: (only: boolean) => void;
  /** Keys that are to be undeleted together. */
  picked: readonly string[];
  setPicked: (keys: readonly string[]) => void;
  togglePicked: (key: string) => void;
  /** Ids of the open folders. */
  opened: RefObject<string[]>;
  /** The `node` of the chosen folder. */
  folder: RefObject<string | undefined>;
}

export function useBrowsing(place: Place): Browsing {
  const [text, setText] = useState('');
  const [inValues, setInValues] = useState(false);
  useEffect(() => {
    if (place.page !== 'keys' || place.find === undefined) return;
    // From here on the field has the text: it may become a search for values, which no address may contain.
    setText(place.find);
    setInValues(false);
    adjust({ ...place, find: undefined });
  }, [place.page, place.find]);
  const [by, setBy] = useState<TreeBy>();
  const [separator, setSeparator] = useState('/');
  const [onlyDifferences, setOnlyDifferences] = useState(false);
  const [picked, setPicked] = useState<readonly string[]>([]);
  const togglePicked = (key: string): void =>
    setPicked(picked.includes(key) ? picked.filter((one) => one !== key) : [...picked, key]);
  const opened = useRef<string[]>([]);
  const folder = useRef<string>(undefined);
  return {
    text,
    setText,
    inValues,
    setInValues,
    by,
    setBy,
    separator,
    setSeparator,
    onlyDifferences,
    setOnlyDifferences,
    picked,
    setPicked,
    togglePicked,
    opened,
    folder,
  };
}
