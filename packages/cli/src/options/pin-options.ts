import { parsePinName } from '@etcd-ops/texts/parse';
import { text, time } from './flag.ts';

const name = text({
  value: 'name',
  // In variables and files, `name` is that of a member.
  lineOnly: true,
  en: 'keep it under this name, which --snapshot, at and diff take as a moment',
  zh: '以该名称保留；--snapshot、at 与 diff 可用该名称指定时刻',
});

/** Describes a new pin. */
export const pinFlags = {
  name: { ...name, parse: (given: string): string | undefined => parsePinName(given) },
  reason: text({
    form: 'verbatim',
    en: 'reason, shown later; default: the name',
    zh: '原因，供日后查看；默认为名称',
  }),
  until: time({
    direction: 'future',
    en: 'expiry of the pin, such as 30d or 2026-12-01; default: never',
    zh: 'pin 自动失效的时间，如 30d 或 2026-12-01；不指定则一直有效',
  }),
};

/** For the commands that read a span of revisions, and so take no full. */
export const upToPinFlags = {
  snapshot: text({
    section: 'point',
    value: 'name',
    lineOnly: true,
    conflicts: ['revision', 'timeline'],
    en: 'up to this named backup or pin',
    zh: '截至该已命名的备份或固定点',
  }),
};
