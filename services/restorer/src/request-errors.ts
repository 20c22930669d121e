import { type Failure, restoreRequestSchema } from '@etcd-ops/bus';
import { ERROR_CODES, type ErrorCode, EtcdOpsError, type LocalizedText } from '@etcd-ops/core';

const REMEDY = {
  en: 'docs/internals/MESSAGES.md lists the fields of each request.',
  zh: 'docs/internals/MESSAGES.md 列出了各请求的字段。',
};

export function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy: REMEDY });
}

/** Recreates a recorded failure as an error that is not retried. */
export function errorOfFailure({ code, ...details }: Failure): EtcdOpsError {
  return EtcdOpsError.relayed(Object.hasOwn(ERROR_CODES, code) ? (code as ErrorCode) : 'BUS_FAILED', {
    ...details,
    isFinal: true,
  });
}

/** Rewrites the flags in a text of the command as fields of a request: `--timeline 2` becomes `"timeline":2`. */
export function withFieldNames(text: string): string {
  return text.replaceAll(
    /`[^`]*`|(?<![^\s(])--([a-z-]+)(?: (\d+)\b)?/g,
    (flag, name: string | undefined, value: string | undefined) => {
      // A quoted command keeps its flags.
      if (name === undefined) return flag;
      const field = name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
      if (!Object.hasOwn(restoreRequestSchema.shape, field)) return flag;
      return value === undefined ? `"${field}"` : `"${field}":${value}`;
    },
  );
}
