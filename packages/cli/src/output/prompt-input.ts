import { PassThrough, type Readable, type Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';

const CTRL_C = '\x03';
const CTRL_D = '\x04';
/** Text that follows a line end within this time belongs to the same paste. */
const PASTE_GAP_MS = 200;

export interface Terminal {
  input: Readable & { setRawMode?(isRaw: boolean): unknown };
  output: Writable;
}

/**
 * Runs a prompt of the Clack library so that a line feed submits it, and Ctrl-D or the end of the input cancels it. By itself, Clack
 * ignores a line feed. It also never returns after Ctrl-D or the end of the input, so the process would exit with code 0.
 * @param joinsLines Treats several pasted lines as one answer, so that the rest of a secret reaches neither the next prompt nor the shell.
 */
export async function runPrompt<Answer>(
  prompt: (terminal: Terminal) => Promise<Answer>,
  {
    input = process.stdin,
    output = process.stderr,
    joinsLines = false,
  }: Partial<Terminal> & { joinsLines?: boolean } = {},
): Promise<Answer> {
  const keys = new PassThrough();
  const decoder = new StringDecoder();
  let submit: NodeJS.Timeout | undefined;
  const cancel = (): void => void keys.write(CTRL_C);
  const forward = (chunk: Buffer): void => {
    const text = decoder.write(chunk).replaceAll(CTRL_D, CTRL_C).replaceAll(/\r?\n/g, '\r');
    clearTimeout(submit);
    keys.write(joinsLines ? text.replaceAll('\r', ' ') : text);
    if (joinsLines && text.endsWith('\r')) {
      submit = setTimeout(() => keys.write('\r'), PASTE_GAP_MS);
    }
  };
  input.setRawMode?.(true);
  input.on('data', forward).once('end', cancel).resume();
  if (input.readableEnded) {
    cancel();
  }
  try {
    return await prompt({ input: keys, output });
  } finally {
    clearTimeout(submit);
    input.off('data', forward).off('end', cancel).pause();
    input.setRawMode?.(false);
  }
}
