import { MutationCache, QueryCache, QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { SESSION_QUERIES } from './access/session.ts';
import { SignedIn } from './access/signed-in.tsx';
import { App } from './app.tsx';
import { ApiProblem } from './base/api.ts';
import { retryTogether } from './base/retry-together.ts';
import { ErrorBoundary } from './parts/error-boundary.tsx';
import { keepFocus } from './parts/keep-focus.ts';

const SESSION_CODES = ['SIGN_IN_NEEDED', 'LINK_NEEDED'];

/** Refetches the session when a request shows that it has ended, which brings up the sign-in form. */
function onError(error: Error): void {
  if (error instanceof ApiProblem && SESSION_CODES.includes(error.problem.code)) {
    void queries.invalidateQueries(SESSION_QUERIES);
  }
}

const queries = new QueryClient({
  queryCache: new QueryCache({ onError }),
  mutationCache: new MutationCache({ onError }),
  defaultOptions: {
    // Send requests even if the browser is offline, because the server may be on this machine.
    mutations: { networkMode: 'always' },
    queries: {
      networkMode: 'always',
      retry: (count, error) => !(error instanceof ApiProblem) && count < 2,
      refetchOnWindowFocus: false,
    },
  },
});

retryTogether(queries, (error) => error instanceof ApiProblem);

const root = document.querySelector<HTMLElement>('#root')!;
keepFocus(root);
createRoot(root).render(
  <StrictMode>
    <QueryClientProvider client={queries}>
      <ErrorBoundary isPage>
        <SignedIn>
          <App />
        </SignedIn>
      </ErrorBoundary>
    </QueryClientProvider>
  </StrictMode>,
);
