import { ERROR_CODES, EtcdOpsError, type ErrorCode } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { UsageError } from '@etcd-ops/texts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { reportFailure, type FailureAudience } from './failure.ts';

function told(error: unknown, audience?: FailureAudience): { exitCode: number; lines: string[] } {
  let text = '';
  const exitCode = reportFailure(error, { write: (part) => (text += part) }, audience);
  return { exitCode, lines: text.trimEnd().split('\n') };
}

test('a failure consists of message, reason, remedy and code', () => {
  const cause = new Error('ENOSPC: no space left on device, write');
  expect(told(new EtcdOpsError('DISK_FAILED', { message: '/data: it could not be written', cause }))).toEqual({
    exitCode: 12,
    lines: [
      'etcd-ops: /data: it could not be written',
      '  why: ENOSPC: no space left on device, write',
      '  do:  Check the free disk space, the permissions and the health of the disk.',
      '  (DISK_FAILED, exit code 12)',
    ],
  });
});

test('an abort is a cancellation after Ctrl+C, and unexpected without it', () => {
  using cancel = cancelOnSignal();
  process.listeners('SIGINT').at(-1)!('SIGINT');
  expect(told(cancel.signal.reason).lines.at(-1)).toBe('  (CANCELLED, exit code 130)');
  expect(told(new Error('aborted', { cause: cancel.signal.reason })).exitCode).toBe(130);
  expect(told(AbortSignal.abort().reason).exitCode).toBe(1);
});

test('the reason does not repeat the message', () => {
  const inner = new EtcdOpsError('ETCD_UNREACHABLE', {
    message: 'Status at a:1: No connection established. Last error: Error: connect ECONNREFUSED a:1. Resolution note: ',
  });
  const { lines } = told(
    new EtcdOpsError('ETCD_UNREACHABLE', { message: `no endpoint can be used (${inner.message})`, cause: inner }),
  );
  expect(lines.slice(0, 2)).toEqual([
    'etcd-ops: no endpoint can be used (Status at a:1: connect ECONNREFUSED a:1)',
    '  why: No connection to etcd could be made.',
  ]);
});

test('raw OpenSSL errors are not shown as the reason', () => {
  const raw = new Error(
    '40CDC9:error:0A00045C:SSL routines:ssl3_read_bytes:alert:../deps/openssl/rec.c:918:SSL alert number 116\n',
  );
  const { lines } = told(new EtcdOpsError('ETCD_TLS', { message: 'a: it asks for a certificate', cause: raw }));
  expect(lines).toHaveLength(4);
  expect(lines[1]).toBe('  why: The TLS handshake with etcd failed.');
});

test.for([
  { message: { en: 'The database is filled by current keys', zh: '数据库被现存的 key 占满' } },
  { message: 'The database is filled by current keys', remedy: { en: 'Delete keys.', zh: '请删除 key。' } },
])('the general cause is left out of the text of an error that gives its own (%#)', (details) => {
  const error = EtcdOpsError.relayed('DEFRAG_REFUSED', details);
  expect(told(error).lines[1]).toMatch(/^ {2}do: /);
  expect(told(error, CHINESE).lines[1]).toMatch(details.remedy === undefined ? /^ {2}处理：/ : /^ {2}原因：/);
  const { error: document } = JSON.parse(told(error, { language: 'en', format: 'json' }).lines[0]!);
  expect(Object.keys(document)).toEqual(['code', 'exitCode', 'message', 'why', 'remedy', 'retriable']);
  expect(document.why).toBe(ERROR_CODES.DEFRAG_REFUSED.cause);
  const caused = EtcdOpsError.relayed('DEFRAG_REFUSED', { ...details, cause: new Error('m1 is full') });
  expect(told(caused).lines[1]).toBe('  why: m1 is full');
});

test('the advice of Node.js on its own flags is not shown', () => {
  const cause = new Error(
    'unable to verify the first certificate; if the root CA is installed locally, try running Node.js with --use-system-ca',
  );
  const { lines } = told(new EtcdOpsError('STORE_TLS', { message: 'a', cause }));
  expect(lines[1]).toBe('  why: unable to verify the first certificate');
});

test('several usage mistakes are reported together', () => {
  const { exitCode, lines } = told(
    new UsageError([
      { message: { en: 'a', zh: '甲' }, remedy: { en: 'Do b.', zh: '乙。' } },
      { message: { en: 'c', zh: '丙' } },
    ]),
  );
  expect(exitCode).toBe(2);
  expect(lines).toEqual([
    'etcd-ops: There are 2 mistakes in the arguments or settings',
    '  - a',
    '    do: Do b.',
    '  - c',
    '    do: Correct the option that the message names; --help-all lists all options.',
    '  (USAGE, exit code 2)',
  ]);
});

test('an unexpected error is reported as a bug', () => {
  const { exitCode, lines } = told(new TypeError('x is not a function'));
  expect(exitCode).toBe(1);
  expect(lines[1]).toContain('x is not a function');
});

const CHINESE: FailureAudience = { language: 'zh', format: 'text' };
/** Three consecutive English words indicate an untranslated sentence. */
const ENGLISH = /\b[a-z]+ [a-z]+ [a-z]+\b/;

const SELF_EXPLAINING: ErrorCode[] = ['USAGE', 'CONFIG_INVALID', 'NOTHING_TO_DO'];

test.each(SELF_EXPLAINING)('%s has a line for its cause only if it has one of its own', (code) => {
  const plain = EtcdOpsError.relayed(code, { message: 'a' });
  expect(told(plain).lines[1]).toMatch(/^ {2}do: /);
  expect(told(plain, CHINESE).lines[1]).toMatch(/^ {2}处理：.*\p{Script=Han}/u);
  expect(told(EtcdOpsError.relayed(code, { message: 'a', cause: new Error('b') })).lines[1]).toBe('  why: b');
});

test.each((Object.keys(ERROR_CODES) as ErrorCode[]).filter((code) => !SELF_EXPLAINING.includes(code)))(
  '%s is described in Chinese, followed by the original message',
  (code) => {
    const { exitCode, lines } = told(EtcdOpsError.relayed(code, { message: 'The original message' }), CHINESE);
    expect(exitCode).toBe(ERROR_CODES[code].exit);
    expect(lines).toHaveLength(5);
    expect(lines[0]).toMatch(/^etcd-ops: .*\p{Script=Han}/u);
    expect(lines[1]).toMatch(/^ {2}原因：.*\p{Script=Han}.*。$/u);
    expect(lines[2]).toMatch(/^ {2}处理：.*\p{Script=Han}.*。$/u);
    expect(lines[3]).toBe('  详情：The original message');
    expect(lines[4]).toBe(`  (${code}，退出码 ${exitCode})`);
    for (const line of lines.slice(0, 3)) expect(line.replaceAll(/`[^`]*`/g, '')).not.toMatch(ENGLISH);
    expect(lines.join('')).not.toMatch(/undefined|\[object/);
  },
);

test('the Chinese description contains the facts and the system error', () => {
  const facts = { revision: 150, below: 100, above: 200, gapFirst: 101, gapLast: 199, ranges: '1-100, 200-300' };
  const gap = told(new EtcdOpsError('REVISION_NOT_RESTORABLE', { message: 'm', remedy: 'r', facts }), CHINESE);
  expect(gap.lines.slice(0, 4)).toEqual([
    'etcd-ops: revision 150 无法恢复；它位于缺口中（101 至 199 没有备份）；之前最近可恢复的是 100；之后最近可恢复的是 200',
    '  原因：没有任何备份链覆盖该 revision。',
    '  处理：可恢复的 revision：1-100, 200-300；详见 `etcd-ops list`。恢复之前的 revision 属于较早的时间线，请用 --timeline 指定。',
    '  详情：m. r.',
  ]);
  const cause = Object.assign(new Error('EROFS: read-only file system, mkdir'), { code: 'EROFS' });
  const disk = told(new EtcdOpsError('DISK_FAILED', { message: 'm', facts: { path: '/x' }, cause }), CHINESE);
  expect(disk.lines.slice(0, 2)).toEqual([
    'etcd-ops: 本地磁盘操作失败：/x',
    '  原因：本地磁盘拒绝了操作或发生故障：文件系统是只读的（EROFS）。',
  ]);
});

test("usage mistakes are reported in the user's language", () => {
  const problem = { message: { en: 'a', zh: '甲' }, remedy: { en: 'Do b.', zh: '请做乙。' } };
  expect(told(new UsageError([problem]), CHINESE).lines).toEqual([
    'etcd-ops: 甲',
    '  处理：请做乙。',
    '  (USAGE，退出码 2)',
  ]);
  expect(told(new UsageError([problem, problem]), CHINESE).lines[0]).toBe('etcd-ops: 参数或设置中有 2 处错误');
});

test('for programs a failure is one JSON document in every language', () => {
  const document = (error: unknown, language: 'en' | 'zh'): unknown => {
    const { lines } = told(error, { language, format: 'json' });
    expect(lines).toHaveLength(1);
    return JSON.parse(lines[0]!);
  };
  const error = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'no answer', facts: { endpoint: 'a:1' } });
  const english = {
    code: 'ETCD_UNREACHABLE',
    exitCode: 8,
    message: 'no answer',
    why: 'No connection to etcd could be made.',
    remedy: 'Check the endpoints, the network and whether etcd is running.',
    retriable: true,
  };
  expect(document(error, 'en')).toEqual({ error: english });
  expect(document(error, 'zh')).toEqual({
    error: {
      ...english,
      localized: {
        language: 'zh',
        message: '无法连接 etcd：a:1',
        why: '没有建立到 etcd 的连接。',
        remedy: '请检查 endpoints、网络以及 etcd 是否在运行。',
      },
    },
  });
  expect(
    document(new UsageError([{ message: { en: 'a', zh: '甲' } }, { message: { en: 'b', zh: '乙' } }]), 'en'),
  ).toMatchObject({
    error: { code: 'USAGE', exitCode: 2, message: 'a; b', problems: [{ message: 'a' }, { message: 'b' }] },
  });
  expect(document(new TypeError('x'), 'en')).toMatchObject({ error: { code: 'UNEXPECTED', exitCode: 1 } });
});

test('a failed clean-up is named, and leaves the report and the exit code of the work as they are', () => {
  const work = new EtcdOpsError('DISK_FAILED', { message: '/data: it could not be written' });
  const { lines } = told(work);
  const both = new SuppressedError(new Error('EROFS: rmdir'), work);
  expect(told(both)).toEqual({
    exitCode: 12,
    lines: ['etcd-ops: After the error shown below, the clean-up also failed: EROFS: rmdir', ...lines],
  });
  expect(JSON.parse(told(both, { language: 'en', format: 'json' }).lines[0]!)).toMatchObject({
    error: { code: 'DISK_FAILED', message: work.message, cleanUp: ['EROFS: rmdir'] },
  });
});
