export { ServiceFixture, testLogger, type FixtureOptions, type FixtureParts } from './service-fixture.ts';
