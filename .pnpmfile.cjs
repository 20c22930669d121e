/*
 * What the root of the checkout needs. It is not in package.json, because npm packs that folder and installs it from git URLs, and ends
 * at the first version that it reads as `catalog:`. pnpm adds it to the manifest whenever it reads that.
 */
const ROOT = {
  dependencies: {
    rolldown: 'catalog:',
  },
  devDependencies: {
    '@types/node': 'catalog:',
    '@vitest/coverage-v8': 'catalog:',
    'fast-check': 'catalog:',
    knip: 'catalog:',
    oxfmt: 'catalog:',
    oxlint: 'catalog:',
    'oxlint-tsgolint': 'catalog:',
    turbo: 'catalog:',
    typescript: 'catalog:',
    vitest: 'catalog:',
  },
};

module.exports = {
  hooks: {
    readPackage: (manifest) => (manifest.name === 'etcd-ops' ? { ...manifest, ...ROOT } : manifest),
  },
};
