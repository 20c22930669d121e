// This is a separate entry point, so that the help and the console's pages can use it without loading the rest of core.
export { PLAIN_SURFACE } from './remedy.ts';
export { shellCommand, shellLine, shellSequence, shellWord, visibleShellWord } from './shell-command.ts';
export { formatBytes } from './format-bytes.ts';
