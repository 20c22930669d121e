// This folder is a separate entry point of the package. The `--help` code and the web console can thus import it without loading the rest
// of core.
export { PLAIN_SURFACE } from './remedy.ts';
export { shellCommand, shellLine, shellSequence, shellWord, visibleShellWord } from './shell-command.ts';
export { formatBytes } from './format-bytes.ts';
export { historyCommand } from './history-command.ts';
