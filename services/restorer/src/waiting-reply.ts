/** The longest wait for a result. NATS drops a reply after five minutes, the limit in the restorer's permissions (`allow_responses`). */
export const WAIT_MS_MAX = 270_000;
/** Extra time in the reply timeout. It is used to queue the task, or to read the job's state once more before replying. */
export const REPLY_MARGIN_MS = 20_000;
/** The flags of a suggested `nats req`, whose default timeout of five seconds is too short for `"wait":true`. */
export const NATS_FLAGS = ['--raw', '--timeout', '5m'];
