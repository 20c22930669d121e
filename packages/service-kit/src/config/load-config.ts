import { EtcdOpsError, issueText, joinTexts, nearestName, plainValue } from '@etcd-ops/core';
import type { z } from 'zod';

const ENVIRONMENT_PREFIX = 'ETCD_OPS_';

/**
 * The names or prefixes of `ETCD_OPS_*` environment variables that are not service settings, and so must not be reported as unknown. Other
 * code reads them, such as the launcher, the disk space check, the code that suggests commands, and the tests.
 */
const FOREIGN_PREFIXES = ['TOOLS_', 'SYSTEM_ROOT', 'DISK_RESERVE_BYTES', 'COMMAND_PREFIX', 'TEST_', 'BENCH_', 'DEMO_'];
/**
 * The prefixes of the settings that belong to a single service. A service does not warn about variables with another service's prefix, so
 * that all services of a fleet can share one environment file.
 */
const SERVICE_PREFIXES = [
  'SCHEDULER_',
  'WATCHER_',
  'UPLOADER_',
  'GARBAGE_COLLECTOR_',
  'RESTORER_',
  'MAINTAINER_',
  'GATEWAY_',
  'OPERATOR_',
];

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Reads the settings of a zod object from environment variables, for example `natsTokenFile` from `ETCD_OPS_NATS_TOKEN_FILE`. An empty
 * variable counts as unset. Spaces, quotes and line endings that come from environment files are stripped from the value.
 * @throws EtcdOpsError CONFIG_INVALID that lists all invalid variables. It never includes their values, which may be secret.
 */
export function loadServiceConfig<Shape extends z.ZodRawShape>(
  environment: Environment,
  schema: z.ZodObject<Shape>,
): z.output<z.ZodObject<Shape>> {
  const values: Record<string, string> = {};
  for (const key of Object.keys(schema.shape)) {
    const value = plainValue(environment[environmentName(key)] ?? '');
    if (value !== '') values[key] = value;
  }
  const parsed = schema.safeParse(values);
  if (!parsed.success) throw invalidSettingsError(parsed.error, environment);
  return parsed.data;
}

/** Returns a message for each `ETCD_OPS_*` environment variable that belongs neither to this service nor to another service. */
export function unknownVariables(environment: Environment, schema: z.ZodObject, service: string): string[] {
  const known = Object.keys(schema.shape).map(environmentName);
  const ownPrefix = `${service.replaceAll('-', '_').toUpperCase()}_`;
  const foreignPrefixes = [...FOREIGN_PREFIXES, ...SERVICE_PREFIXES.filter((prefix) => prefix !== ownPrefix)].map(
    (prefix) => ENVIRONMENT_PREFIX + prefix,
  );
  return Object.keys(environment)
    .filter(
      (name) =>
        name.startsWith(ENVIRONMENT_PREFIX) &&
        !known.includes(name) &&
        !foreignPrefixes.some((prefix) => name.startsWith(prefix)),
    )
    .sort()
    .map((name) => describeUnknown(name, known));
}

/** Converts the name of a setting such as `deltaPeriodMs` to its environment variable, `ETCD_OPS_DELTA_PERIOD_MS`. */
export function environmentName(key: string): string {
  return ENVIRONMENT_PREFIX + key.replaceAll(/([a-z0-9])([A-Z])/g, '$1_$2').toUpperCase();
}

function invalidSettingsError(error: z.ZodError, environment: Environment): EtcdOpsError {
  const lines = error.issues.map((issue) => {
    // An issue without a path concerns the settings as a whole.
    const key = String(issue.path[0] ?? '');
    const name = key === '' ? 'settings' : environmentName(key);
    const missing = key !== '' && (environment[name] ?? '').trim() === '';
    const { en, zh } = missing ? { en: 'is required', zh: '必须给出' } : issueText(issue);
    return { en: `${name}: ${en}`, zh: `${name}：${zh}` };
  });
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${lines.length === 1 ? 'A setting is' : `${lines.length} settings are`} wrong: ${joinTexts(lines).en}`,
      zh: `有 ${lines.length} 处设置有误：${joinTexts(lines).zh}`,
    },
    remedy: {
      en: `Correct the invalid ${lines.length === 1 ? 'environment variable' : 'environment variables'}, and restart the service.`,
      zh: '请更正所指的环境变量，然后重新启动。',
    },
  });
}

function describeUnknown(name: string, known: readonly string[]): string {
  const nearest = nearestName(name, known);
  return nearest === undefined
    ? `${name} is not a setting of this service`
    : `${name} is not a setting of this service; did you mean ${nearest}?`;
}
