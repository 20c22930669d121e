import { parsePinName } from '@etcd-ops/texts/parse';
import { text, time } from './flag.ts';

const name = text({
  value: 'name',
  // The flag is accepted only on the command line. In environment variables and configuration files, `name` is the name of an etcd member.
  lineOnly: true,
  en: 'keep the backup under this name, for --snapshot, `at` and `diff`',
  zh: '以该名称保留；--snapshot、at 与 diff 可用该名称指定时间点',
});

/** The flags that describe a new pin. */
export const pinFlags = {
  name: { ...name, parse: (given: string): string | undefined => parsePinName(given) },
  reason: text({
    form: 'verbatim',
    en: 'why the pin is needed; default: its name',
    zh: '原因，供日后查看；默认为名称',
  }),
  until: time({
    direction: 'future',
    en: 'expiry of the pin, such as 30d or 2026-12-01; default: never',
    zh: 'pin 自动失效的时间，如 30d 或 2026-12-01；不指定则一直有效',
  }),
};

/** The --snapshot flag of commands that read a range of revisions. In these commands, the flag can name a pin, but not a full snapshot. */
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
