export { ServiceFixture, testLogger, type FixtureOptions } from './service-fixture.ts';
