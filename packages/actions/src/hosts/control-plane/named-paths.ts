import { flagsOfWords } from '../../start-files/member-config.ts';
import { programOf, type HostService } from '../inspect/host-service.ts';

/** Flags whose value is a file that the program writes. */
const OUTPUT_FLAGS = /^(?:audit-log-path|log|log-file|log-outputs|write-config-to|write-kubeconfig|kubeconfig-output)$/;
const REQUIRED_FLAGS = /(?:file|config|-key|-certificate)$/;
/** Matches a YAML or JSON field whose value is a file, for example in a kubeconfig, an admission configuration or a `hostPath`. */
const PATH_FIELD = /(?:file|path|certificate|key|authority|kubeconfig)"?:[ \t]*["']?(\/[^\s"',}]+)/gi;
/** Matches an absolute path and the word before it. The path may contain spaces if it is quoted, or if it is the whole value of a line. */
const SETTING = /([\w-]{0,64})[\s"'\\:=,[]+-?(?=(\/(?!\/)[^\n\r"']+))/g;
const CONTROL_PLANE = /^(?:etcd|kube-(?:apiserver|controller-manager|scheduler))$/;

export function isControlPlane(service: HostService): boolean {
  return CONTROL_PLANE.test(programOf(service));
}

/** Returns the host paths that appear in the flags of these programs. A path is required if the control plane cannot start without it. */
export function pathsInFlags(
  services: readonly HostService[],
): { path: string; flag: string; isRequired: boolean; service: HostService }[] {
  return services.flatMap((service) =>
    listFlags(service.words)
      .filter(([flag]) => !OUTPUT_FLAGS.test(flag))
      .flatMap(([flag, values]) => {
        const isRequired = REQUIRED_FLAGS.test(flag) && isControlPlane(service);
        // `--tls-sni-cert-key` takes `cert,key:names`.
        return values
          .split(/[,:]/)
          .filter((value) => /^\/(?!\/)/.test(value))
          .flatMap((value) => service.onHost(value) ?? [])
          .map((path) => ({ path, flag, isRequired, service }));
      }),
  );
}

/**
 * Returns the host paths that these static pods and systemd units refer to, so that the files can be backed up and restored. It searches
 * their flags, their manifests, and the files that their flags name, such as a kubeconfig.
 */
export function namedPaths(services: readonly HostService[], readText: (path: string) => string): string[] {
  return [
    ...services.flatMap(({ text }) => pathsInText(text)),
    ...pathsInFlags(services).flatMap(({ path, service }) => [
      path,
      // Also add the private key that is stored next to each certificate. The private key of etcd's CA appears in no flag, but it is needed
      // to renew certificates.
      path.replace(/\.crt$/, '.key').replace(/\.pem$/, '-key.pem'),
      ...pathsInText(readText(path)).flatMap((inner) => service.onHost(inner) ?? []),
    ]),
  ];
}

/**
 * Returns everything that may be the path of an input file in YAML, a systemd unit or an environment file. The search is not limited to
 * known fields, because k3s embeds Kubernetes flags in its own settings, as in `kube-apiserver-arg: [audit-policy-file=/a.yaml]`.
 */
export function pathsInSettings(text: string): string[] {
  return [...text.replaceAll(/(?:^|\s)#.*/g, '').matchAll(SETTING)].flatMap(([, word = '', rest = '']) => {
    const flag = word
      .toLowerCase()
      .replaceAll('_', '-')
      .replace(/^(?:-+|k3s-|rke2-)/, '');
    const isInput = !OUTPUT_FLAGS.test(flag) && !/^exec|restore-path$/.test(flag);
    return isInput ? [rest.trim(), rest.split(/[\s,:\]}]/)[0]!] : [];
  });
}

function pathsInText(text: string): string[] {
  return [...text.matchAll(PATH_FIELD)].map(([, path]) => path!);
}

/** Lists every occurrence of each flag, because flags such as `--service-account-key-file` may be repeated. */
function listFlags(words: readonly string[]): [string, string][] {
  return words.flatMap((word, index) =>
    word.startsWith('-') ? [...flagsOfWords(words.slice(index, index + (word.includes('=') ? 1 : 2)))].slice(0, 1) : [],
  );
}
