import { Compartment, EditorState, type Extension, type StateEffect } from '@codemirror/state';

const lock = new Compartment();

/** Returns the extension that makes an editor lockable. It is locked during a save, because text typed then would be lost. */
export function lockable(isLocked: boolean): Extension {
  return lock.of(EditorState.readOnly.of(isLocked));
}

/** Returns the effect that locks or unlocks an editor, without changing its focus or selection. */
export function setLocked(isLocked: boolean): StateEffect<unknown> {
  return lock.reconfigure(EditorState.readOnly.of(isLocked));
}
