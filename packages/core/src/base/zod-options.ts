/** The first documents are checked without zod's JIT, because compiling a schema costs as much as checking a few hundred of them. */
const INTERPRETED_MAX = 100;

let documents = 0;

/** Returns the options with which zod checks the next stored document or message. A short command then compiles no schema. */
export function zodOptions(): { jitless: boolean } {
  return { jitless: ++documents <= INTERPRETED_MAX };
}
