/**
 * Preloaded into a command: kills it as soon as it has written a text that matches KILL_WHEN_SAID to standard error. A signal from the test
 * would arrive some steps later on a busy machine. Node writes to pipes synchronously on Linux, so the text is not lost.
 */
const said = new RegExp(process.env['KILL_WHEN_SAID']!);
const write = process.stderr.write.bind(process.stderr) as (...args: unknown[]) => boolean;
process.stderr.write = (...args: unknown[]): boolean => {
  const isFlushed = write(...args);
  if (said.test(String(args[0]))) process.kill(process.pid, 'SIGKILL');
  return isFlushed;
};
