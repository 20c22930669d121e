import { files } from './flag.ts';

/**
 * The directories to which a restore may write if it was requested over NATS. Every command that runs the restorer service has this flag.
 */
export const restoreRootFlags = {
  restoreRoot: files({
    section: 'daemon',
    value: 'paths',
    en: 'directories that a restore requested over NATS may write to',
    zh: '通过 NATS 请求的恢复只能写入这些目录之下',
  }),
};
