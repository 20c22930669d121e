export { parseEndpoints } from './endpoints.ts';
export { containsRepositories, isRepository } from './local-repositories.ts';
export { parsePath } from './paths.ts';
export { describeMistakenFolder, intendedBucket, parseLocation, type BucketLocation } from './locations.ts';
export { PROCESSES, SERVICES, type ServiceName } from './service-names.ts';
export { parseMomentWord, parsePinName, withNewestRevision, type MomentWord } from './times/moment-word.ts';
export { describeTime, isRelativeTime, parseTime, type TimeContext, type TypedTime } from './times/parse-time.ts';
export { formatOffset, LOCAL_ZONE, namedZone, type Zone } from './times/zones.ts';
export { TimeError } from './times/time-error.ts';
export {
  parseDuration,
  parseCount,
  parseBoolean,
  parseBytes,
  parseClusterName,
  parseList,
  parseText,
  parseWord,
} from './values.ts';
export { historyOfAutoCompaction, parseHistory, parseQuota } from './history.ts';
export { PRESET_NAMES, type PresetName, RECOMMENDED } from './presets.ts';
export { OFFSITE_KEEP_DEFAULT, SPEC_DEFAULTS } from './spec-defaults.ts';
