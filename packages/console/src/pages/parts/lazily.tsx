import { lazy, type ComponentType, type LazyExoticComponent } from 'react';
import { Failure } from './failure.tsx';

/** Wraps a component whose code is loaded when it is first shown. React caches a failed load, so only a page reload tries again. */
export function lazily<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): LazyExoticComponent<ComponentType<Props>> {
  return lazy(async () => {
    try {
      return { default: await load() };
    } catch (error) {
      return { default: () => <Failure error={error as Error} onRetry={() => location.reload()} /> };
    }
  });
}
