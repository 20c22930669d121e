export const V2_EXPORTED = {
  'keys[].key': '',
  'keys[].value': '',
  'keys[].expiresAt': '',
};

export const V2_MIGRATED = {
  isPlan: '',
  written: '',
  present: 'with the same value in v3',
  'different[]': 'keys with another value in v3, which stays',
  expired: '',
};
