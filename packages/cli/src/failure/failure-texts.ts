import type { Language } from '@etcd-ops/texts';

interface FailureReportTexts {
  readonly why: (text: string) => string;
  readonly remedy: (text: string) => string;
  readonly remedyInList: (text: string) => string;
  /** Formats the original English message. It is printed after a translation, because it has more details and users can search for it. */
  readonly original: (text: string) => string[];
  readonly end: (code: string, exitCode: number) => string;
  readonly step: (message: string) => string;
  readonly waits: (exitCode: number) => string;
  readonly mistakes: (count: number) => string;
  readonly cleanUp: (failure: string) => string;
  readonly unexpected: string;
  readonly unexpectedRemedy: string;
}

export const FAILURE_TEXTS: Readonly<Record<Language, FailureReportTexts>> = {
  en: {
    why: (text) => `why: ${text}`,
    remedy: (text) => `do:  ${text}`,
    remedyInList: (text) => `do: ${text}`,
    original: () => [],
    end: (code, exitCode) => `(${code}, exit code ${exitCode})`,
    step: (message) => `You need to do the next step manually. ${message}`,
    waits: (exitCode) => `(the recovery waits for this step; exit code ${exitCode})`,
    mistakes: (count) => `There are ${count} mistakes in the arguments or settings`,
    cleanUp: (failure) => `After the error shown below, the clean-up also failed: ${failure}`,
    unexpected: 'An unexpected error occurred',
    unexpectedRemedy:
      'Run the command again. If the error recurs, report it with this output. No stored data has been changed.',
  },
  zh: {
    why: (text) => `原因：${text}`,
    remedy: (text) => `处理：${text}`,
    remedyInList: (text) => `处理：${text}`,
    original: (text) => [`详情：${text}`],
    end: (code, exitCode) => `(${code}，退出码 ${exitCode})`,
    step: (message) => `下一步需要你来完成。${message}`,
    waits: (exitCode) => `(恢复正在等待这一步；退出码 ${exitCode})`,
    mistakes: (count) => `参数或设置中有 ${count} 处错误`,
    cleanUp: (failure) => `下述错误发生后，清理也失败了：${failure}`,
    unexpected: '发生了 etcd-ops 未预料的错误',
    unexpectedRemedy: '请重试；若反复出现，请反馈以上内容。已保存的内容未被改动。',
  },
};
