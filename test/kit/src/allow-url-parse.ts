// Node deprecates `url.parse` only outside node_modules (DEP0169), and the bundle has ali-oss, which calls it, in another folder. The
// sources run in the test's own process, where such a call of ours still fails.
const emitWarning = process.emitWarning.bind(process) as (...args: unknown[]) => void;

if (process.argv[1]?.endsWith('/lib/main.js') === true) {
  process.emitWarning = (...args: unknown[]) => {
    if (!args.includes('DEP0169')) emitWarning(...args);
  };
}
