/** The labels with which `list` and the console show the two kinds of verification and their results. */
export const PROOF_WORDS = {
  chain: { en: 'test restore', zh: '恢复测试' },
  edge: { en: 'consistency check', zh: '一致性检查' },
  ok: { en: 'passed', zh: '通过' },
  failed: { en: 'FAILED', zh: '失败' },
  open: { en: 'not yet compared', zh: '尚未核对' },
  unreadable: { en: 'unknown', zh: '未知' },
  none: { en: 'not tested', zh: '未测试' },
} as const;
