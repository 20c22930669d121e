// The help and the console's pages use these without loading the rest of the core.
export { PLAIN_SURFACE } from './remedy.ts';
export { shellCommand, shellLine, shellSequence, shellWord, visibleShellWord } from './shell-command.ts';
export { formatBytes } from './format-bytes.ts';
