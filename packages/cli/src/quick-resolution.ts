import { registerHooks } from 'node:module';

const ZOD = '/node_modules/zod/';

/**
 * Speeds up module resolution by bypassing Node's own search for modules whose path follows from their name. Node would look up each file,
 * its real path and its package.json, which takes a quarter of a command's start time. All other modules are resolved as usual.
 *
 * This applies to the project's `.ts` files, whose relative imports are complete paths (a tidy rule checks this), and to zod, which is the
 * only library with many files.
 */
export function resolveQuickly(): void {
  registerHooks({
    resolve: (name, context, next) => {
      if (name.startsWith('node:')) return { url: name, format: 'builtin', shortCircuit: true };
      const { parentURL } = context;
      if (parentURL !== undefined && name.startsWith('.')) {
        const url = (): string => new URL(name, parentURL).href;
        if (name.endsWith('.ts')) return { url: url(), format: 'module-typescript', shortCircuit: true };
        if (name.endsWith('.js') && parentURL.includes(ZOD) && parentURL.endsWith('.js')) {
          return { url: url(), format: 'module', shortCircuit: true };
        }
      }
      return next(name, context);
    },
  });
}
