// Runs before each test file. Property tests get the same inputs in every run, unless `ETCD_OPS_TEST_SEED` sets another seed.
import fc from 'fast-check';

fc.configureGlobal({
  seed: Number(process.env['ETCD_OPS_TEST_SEED'] ?? 20_261_226),
  // `tools/mutate/mutate.sh` only needs to know that a property fails, and shrinking its input would take most of the time.
  endOnFailure: process.env['ETCD_OPS_MUTATE_SOCKET'] !== undefined,
});
