import { registerHooks } from 'node:module';

const ZOD = '/node_modules/zod/';

/**
 * Speeds up the start by computing a module's path directly from its name where possible. Node's own search looks up each file, its real
 * path and its package.json, which takes a quarter of a command's start time.
 *
 * The shortcut applies to the project's `.ts` files, because their relative imports are complete paths (a tidy rule checks this). It also
 * applies to zod, the only library with many files. All other modules are resolved as usual.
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
