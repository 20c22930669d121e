/**
 * The number of documents that are validated without zod's schema compiler (JIT). Compiling a schema costs as much as validating a few
 * hundred documents.
 */
const INTERPRETED_MAX = 100;

let documents = 0;

/**
 * Returns zod's options for validating the next stored document or message. The options disable the schema compiler for the first
 * documents, so a short command never pays for compiling.
 */
export function zodOptions(): { jitless: boolean } {
  return { jitless: ++documents <= INTERPRETED_MAX };
}
