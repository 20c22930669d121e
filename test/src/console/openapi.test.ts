import SwaggerParser from '@apidevtools/swagger-parser';
import { accessConfigSchema, createGateway, FileUsers, type FleetConnection, type Reads } from '@etcd-ops/gateway';
import { expect, test } from 'vitest';

interface Operation {
  summary?: string;
  'x-needs'?: string;
  responses: Record<string, { content: Record<string, { schema: { properties: object } }> }>;
}
interface Document {
  openapi: string;
  paths: Record<string, Record<string, Operation>>;
}

/** A fleet that never answers: enough to add its routes. */
const FLEET = {
  lines: { read: async () => ({ atMs: 0, clusters: [] }) },
  flags: [],
  bus: { nc: { subscribe: () => ({ closed: Promise.resolve(), unsubscribe: () => undefined }) } },
} as unknown as FleetConnection;

test('the OpenAPI document is valid, and has every route with its answer, problems and right', async () => {
  const reads = new Proxy({} as Reads, { get: () => async () => undefined });
  await using gateway = await createGateway({
    reads,
    version: '1.2.3',
    onFault: () => undefined,
    fleet: FLEET,
    signIn: { config: accessConfigSchema.parse({}), users: new FileUsers('/nowhere/users.json') },
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  await gateway.app.ready();
  const document = JSON.parse(JSON.stringify(gateway.app.swagger())) as Document;
  expect(document.openapi).toBe('3.1.0');
  await SwaggerParser.validate(structuredClone(document) as never, { resolve: { external: false } });
  const routes = gateway.rights.filter(({ method, url }) => method !== 'HEAD' && !url.endsWith('/openapi.json'));
  expect(routes.length).toBeGreaterThan(10);
  const described = Object.entries(document.paths).flatMap(([path, operations]) =>
    Object.keys(operations).map((method) => `${method} ${withoutSlash(path)}`),
  );
  const expected = routes.map(({ method, url }) => `${method.toLowerCase()} ${pathOf(url)}`);
  expect(new Set(described)).toEqual(new Set(expected));
  for (const { method, url, needs } of routes) {
    const operations = document.paths[pathOf(url)] ?? document.paths[`${pathOf(url)}/`]!;
    const operation = operations[method.toLowerCase()]!;
    expect(operation, `${method} ${url}`).toMatchObject({
      summary: expect.any(String) as string,
      'x-needs': needs,
      responses: { 200: { content: expect.anything() as object } },
    });
    const problem = operation.responses['default']?.content['application/problem+json'];
    expect(Object.keys(problem?.schema.properties ?? {}), `${method} ${url}`).toEqual(
      expect.arrayContaining(['type', 'title', 'status', 'detail', 'code', 'remedy']),
    );
  }
});

function pathOf(url: string): string {
  return withoutSlash(url.replaceAll(/:(\w+)/g, '{$1}'));
}

function withoutSlash(path: string): string {
  return path.replace(/\/$/, '');
}
