// Suppresses the deprecation warning for `url.parse` (DEP0169) in the bundled program. ali-oss calls that function, and Node warns about
// calls from outside node_modules, which includes the bundle. Such a call in our own code still fails, because tests also run the sources
// directly.
const emitWarning = process.emitWarning.bind(process) as (...args: unknown[]) => void;

if (process.argv[1]?.endsWith('/lib/main.js') === true) {
  process.emitWarning = (...args: unknown[]) => {
    if (!args.includes('DEP0169')) emitWarning(...args);
  };
}
