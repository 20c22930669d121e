import { QueryClient, QueryObserver } from '@tanstack/react-query';
import { expect, test } from 'vitest';
import { retryTogether } from './retry-together.ts';

test('when the server is back, all requests without an answer are repeated, but not those that it refused', async () => {
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } });
  retryTogether(queries, (error) => !(error instanceof TypeError));
  let isBack = false;
  const [timeline, moment, refused] = [new TypeError('lost'), new TypeError('lost'), new Error('refused')].map(
    (error, index) => {
      const queryFn = async (): Promise<string> => (isBack ? 'here' : await Promise.reject(error));
      const observer = new QueryObserver(queries, { queryKey: [index], queryFn });
      observer.subscribe(() => undefined);
      return observer;
    },
  );
  await expect.poll(() => queries.isFetching()).toBe(0);
  isBack = true;
  await timeline!.refetch();
  await expect.poll(() => moment!.getCurrentResult().data).toBe('here');
  expect(refused!.getCurrentResult().isError).toBe(true);
});
