import { text } from 'node:stream/consumers';

interface Component {
  readonly 'bom-ref': string;
}

interface Bill {
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn?: readonly string[] }[];
}

export interface Release {
  readonly version: string;
  /** Version of the Node that the Debian packages hold. */
  readonly node: string;
  readonly time: Date;
}

/**
 * Turns what `pnpm sbom` prints for the command line (CycloneDX 1.7) into the list of a release: named after the product, with Node, and equal for each build of
 * a commit. pnpm gives it a random number, the time of the call, and an order of its own.
 */
export function billOfMaterials(printed: string, { version, node, time }: Release): string {
  const { serialNumber: _, ...bill } = JSON.parse(printed) as Bill & { readonly serialNumber: string };
  const product = { type: 'application', name: 'etcd-ops', version, ...reference(`pkg:npm/etcd-ops@${version}`) };
  const runtime = { type: 'platform', name: 'node', version: node, ...reference(`pkg:generic/node@${node}`) };
  const replaced = bill.metadata.component['bom-ref'];
  const dependencies = bill.dependencies.map(({ ref, dependsOn = [] }) =>
    ref === replaced
      ? { ref: product['bom-ref'], dependsOn: [...dependsOn, runtime['bom-ref']].toSorted() }
      : { ref, dependsOn: dependsOn.toSorted() },
  );
  const listed = {
    ...bill,
    metadata: { ...bill.metadata, timestamp: time.toISOString(), component: { ...product, licenses: APACHE } },
    components: [...bill.components, runtime].toSorted((left, right) => (left['bom-ref'] < right['bom-ref'] ? -1 : 1)),
    dependencies: dependencies.toSorted((left, right) => (left.ref < right.ref ? -1 : 1)),
  };
  return `${JSON.stringify(listed, undefined, 2)}\n`;
}

const APACHE = [{ license: { id: 'Apache-2.0' } }];

function reference(purl: string): { purl: string; 'bom-ref': string } {
  return { purl, 'bom-ref': purl };
}

if (import.meta.main) {
  const [version, node, seconds] = process.argv.slice(2);
  if (version === undefined || node === undefined || seconds === undefined) {
    throw new Error('usage: pnpm sbom ... | bill-of-materials.ts <version> <version of Node> <seconds since 1970>');
  }
  const time = new Date(Number(seconds) * 1000);
  process.stdout.write(billOfMaterials(await text(process.stdin), { version, node, time }));
}
