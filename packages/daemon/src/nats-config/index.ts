export { writeNatsConfig, type NatsConfigOptions } from './write-nats-config.ts';
