/** The words with which `list` and the console show proofs. */
export const PROOF_WORDS = {
  chain: { en: 'test restore', zh: '试恢复' },
  edge: { en: 'comparison with deltas', zh: '与增量备份比对' },
  ok: { en: 'passed', zh: '通过' },
  failed: { en: 'FAILED', zh: '失败' },
  open: { en: 'unconfirmed', zh: '未确认' },
  unreadable: { en: 'unknown', zh: '未知' },
  none: { en: 'not tested', zh: '未测试' },
} as const;
