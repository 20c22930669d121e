export { describeMoment, type Restorers } from './restorers.ts';
export { diffLines, linesOfText } from './diff-lines.ts';
