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
  /** The version of Node that the Linux packages include. */
  readonly node: string;
  /** The version of nats-server that the RPMs and the archives include. */
  readonly nats: string;
  readonly time: Date;
}

/**
 * Converts the output of `pnpm sbom` for the CLI package (CycloneDX 1.7) into the bill of materials of a release. The result is named after
 * the product, and includes the bundled programs. It is identical for every build of a commit, whereas pnpm's output has a random serial
 * number, the current time and its own ordering.
 */
export function billOfMaterials(printed: string, { version, node, nats, time }: Release): string {
  const { serialNumber: _, ...bill } = JSON.parse(printed) as Bill & { readonly serialNumber: string };
  const product = { type: 'application', name: 'etcd-ops', version, ...reference(`pkg:npm/etcd-ops@${version}`) };
  const programs = [
    { type: 'platform', name: 'node', version: node, ...reference(`pkg:generic/node@${node}`) },
    {
      type: 'application',
      name: 'nats-server',
      version: nats,
      ...reference(`pkg:golang/github.com/nats-io/nats-server/v2@v${nats}`),
    },
  ];
  const replaced = bill.metadata.component['bom-ref'];
  const dependencies = bill.dependencies.map(({ ref, dependsOn = [] }) =>
    ref === replaced
      ? { ref: product['bom-ref'], dependsOn: [...dependsOn, ...programs.map(({ purl }) => purl)].toSorted() }
      : { ref, dependsOn: dependsOn.toSorted() },
  );
  const listed = {
    ...bill,
    metadata: { ...bill.metadata, timestamp: time.toISOString(), component: { ...product, licenses: APACHE } },
    components: [...bill.components, ...programs].toSorted((left, right) =>
      left['bom-ref'] < right['bom-ref'] ? -1 : 1,
    ),
    dependencies: dependencies.toSorted((left, right) => (left.ref < right.ref ? -1 : 1)),
  };
  return `${JSON.stringify(listed, undefined, 2)}\n`;
}

const APACHE = [{ license: { id: 'Apache-2.0' } }];

function reference(purl: string): { purl: string; 'bom-ref': string } {
  return { purl, 'bom-ref': purl };
}

if (import.meta.main) {
  const [version, node, nats, seconds] = process.argv.slice(2);
  if (version === undefined || node === undefined || nats === undefined || seconds === undefined) {
    throw new Error(
      'usage: pnpm sbom ... | bill-of-materials.ts <version> <of Node> <of nats-server> <seconds since 1970>',
    );
  }
  const time = new Date(Number(seconds) * 1000);
  process.stdout.write(billOfMaterials(await text(process.stdin), { version, node, nats, time }));
}
