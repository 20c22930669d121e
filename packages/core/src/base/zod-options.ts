/**
 * The number of documents that are validated without zod's schema compiler (JIT). Compiling a schema costs as much as validating a few
 * hundred documents.
 */
const INTERPRETED_MAX = 100;

let documents = 0;

/**
 * Returns zod's options for validating the next stored document or message. Zod's schema compiler stays disabled until this process has
 * validated `INTERPRETED_MAX` documents, so a short command never spends time on compiling.
 */
export function zodOptions(): { jitless: boolean } {
  return { jitless: ++documents <= INTERPRETED_MAX };
}
