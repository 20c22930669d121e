import swagger from '@fastify/swagger';
import type { FastifyInstance } from 'fastify';
import { jsonSchemaTransform } from 'fastify-type-provider-zod';

const PROBLEM = 'application/problem+json';

interface Operation {
  responses?: Record<string, { content?: Record<string, unknown> }>;
}

/** Generates the OpenAPI document from the schemas of all routes that are registered after this call. */
export async function describeApi(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'etcd-ops',
        version,
        description:
          'Browses and restores the backups of etcd clusters at any point in time. `x-needs` names the permission that a request needs. With `x-returns-values`, the audit log records the key and revision of each value in the response. Errors are problem details (RFC 9457).',
      },
      components: {
        securitySchemes: {
          session: {
            type: 'apiKey',
            in: 'cookie',
            name: '__Host-etcd-ops',
            description:
              'The cookie that POST /api/v1/session returns. The cookie is named etcd-ops-<port> in two cases: if TLS is not used, or if the user signed in with the link that `etcd-ops ui` prints.',
          },
        },
      },
    },
    transform: (route) => {
      const { schema, url } = jsonSchemaTransform(route);
      const { needs = 'nothing', values = 'none' } = route.route.config ?? {};
      const security = needs === 'nothing' ? [] : [{ session: [] }];
      return { url, schema: { ...schema, security, 'x-needs': needs, 'x-returns-values': values !== 'none' } };
    },
    transformObject: (document) => {
      const { openapiObject = {} } = document as { openapiObject?: { paths?: Record<string, object> } };
      for (const operations of Object.values(openapiObject.paths ?? {})) {
        for (const operation of Object.values(operations) as Operation[]) asProblem(operation);
      }
      return openapiObject;
    },
  });
  app.get(
    '/api/v1/openapi.json',
    { config: { needs: 'see', values: 'none', clusters: 'none' }, schema: { hide: true } },
    () => app.swagger(),
  );
}

/** Sets the media type of error responses in the OpenAPI document, because a route's schema cannot specify a media type. */
function asProblem({ responses = {} }: Operation): void {
  const { default: problem } = responses;
  const schema = problem?.content?.['application/json'];
  if (problem !== undefined && schema !== undefined) problem.content = { [PROBLEM]: schema };
}
