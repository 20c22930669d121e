import { PassThrough } from 'node:stream';

export interface Terminal extends Disposable {
  /** The standard output. */
  printed: string;
  questions: string[];
}

/** Replaces the streams of this process. With `answers` they are a terminal, on which each question gets the next of them. */
export function withTerminal(answers?: readonly string[]): Terminal {
  const newStream = () => Object.assign(new PassThrough(), { isTTY: answers !== undefined });
  const streams = { stdin: newStream(), stdout: newStream(), stderr: newStream() };
  const restore = new DisposableStack();
  const terminal: Terminal = { printed: '', questions: [], [Symbol.dispose]: () => restore.dispose() };
  streams.stdout.on('data', (text) => (terminal.printed += String(text)));
  streams.stderr.on('data', (text) => {
    if (!/\[(?:y\/N|1-\d)]/.test(String(text))) return;
    const answer = answers?.[terminal.questions.length] ?? 'n';
    terminal.questions.push(String(text));
    setImmediate(() => streams.stdin.write(`${answer}\n`));
  });
  for (const [name, stream] of Object.entries(streams)) {
    const own = Object.getOwnPropertyDescriptor(process, name)!;
    Object.defineProperty(process, name, { configurable: true, value: stream });
    restore.defer(() => void Object.defineProperty(process, name, own));
  }
  return terminal;
}
