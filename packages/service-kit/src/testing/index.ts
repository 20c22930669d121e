export { ServiceFixture, testLogger, type FixtureOptions } from './service-fixture.ts';
export { addActiveWriter } from './active-writer.ts';
