import { expect, test } from 'vitest';
import { accessConfigSchema } from './access-config.ts';
import { OidcProvider } from './oidc-provider.ts';

const EVERYONE = { role: 'viewer' };
const OF_SHOP = { role: 'operator', clusters: { team: 'shop' }, secrets: false };
const OF_OPS = { role: 'reader', secrets: true };

test.for([
  [[], [EVERYONE]],
  [['shop-2', 'op'], [EVERYONE]],
  [['shop'], [EVERYONE, OF_SHOP]],
  [
    ['other', 'ops'],
    [EVERYONE, OF_SHOP, OF_OPS],
  ],
] as const)('the groups %j get exactly their grants, with their limits', ([groups, expected]) => {
  const grants = [EVERYONE, { ...OF_SHOP, groups: ['shop', 'ops'] }, { ...OF_OPS, groups: ['ops'] }];
  const url = 'https://console.invalid';
  const { oidc } = accessConfigSchema.parse({ url, oidc: { issuer: 'https://id.invalid', clientId: 'x', grants } });
  expect(new OidcProvider(oidc!, url).grantsOf(groups)).toEqual(expected);
});
