import type { ReactNode } from 'react';
import { readableName } from '../keys/readable.ts';
import { useAdminTexts } from './admin-texts.ts';

interface RemoveProps {
  /** The user or role of the table row. */
  name: string;
  isDisabled: boolean;
  onRemove: () => void;
}

/** A role of a user, or a permission of a role, with the button that revokes it. */
export function RemovableTag({ text, name, isDisabled, onRemove }: RemoveProps & { text: string }): ReactNode {
  const texts = useAdminTexts();
  return (
    <span className="tag">
      {text}
      <button
        type="button"
        disabled={isDisabled}
        aria-label={texts.takeNamed(text, readableName(name))}
        onClick={onRemove}
      >
        ×
      </button>
    </span>
  );
}

/** The last cell of a row, with the button that deletes its user or role. */
export function RemoveCell({ name, isDisabled, onRemove }: RemoveProps): ReactNode {
  const texts = useAdminTexts();
  return (
    <td className="row-actions">
      <button
        type="button"
        className="button"
        disabled={isDisabled}
        aria-label={texts.removeNamed(readableName(name))}
        onClick={onRemove}
      >
        {texts.remove}…
      </button>
    </td>
  );
}
