const NAMED = (path: string): Record<string, string> => ({
  [`${path}.key`]: '',
  [`${path}.kind`]: '',
  [`${path}.namespace`]: '',
  [`${path}.name`]: '',
});

export const UNDELETED = {
  revision: '',
  timeline: '',
  'returns[]': '',
  ...NAMED('returns[]'),
  'returns[].action': 'create, or revert a key that was changed since',
  'returns[].orphaned': 'without ownerReferences',
  present: 'unchanged',
  'leftOut[]': '',
  ...NAMED('leftOut[]'),
  'leftOut[].reason':
    'changed, terminating, lease, generated, ephemeral, event, allocation, deleted-then, no-namespace, no-owner, encryption-key, api-version or address',
  'leftOut[].detail': 'such as the owner, key name or address',
  written: '',
  'changedMeanwhile[]': 'left alone',
};
