import { flagsOfWords } from '../../start-files/member-config.ts';
import { programOf, type HostService } from '../inspect/host-service.ts';

/** These flags name files that the program writes. */
const OUTPUT_FLAGS = /^(?:audit-log-path|log|log-file|log-outputs|write-config-to|write-kubeconfig|kubeconfig-output)$/;
const REQUIRED_FLAGS = /(?:file|config|-key|-certificate)$/;
/** A field of YAML or JSON that names a file, as in a kubeconfig, an admission configuration or a `hostPath`. */
const PATH_FIELD = /(?:file|path|certificate|key|authority|kubeconfig)"?:[ \t]*["']?(\/[^\s"',}]+)/gi;
/** An absolute path with the word before it. Between quotes, or as the whole value of a line, it may have spaces. */
const SETTING = /([\w-]{0,64})[\s"'\\:=,[]+-?(?=(\/(?!\/)[^\n\r"']+))/g;
const CONTROL_PLANE = /^(?:etcd|kube-(?:apiserver|controller-manager|scheduler))$/;

export function isControlPlane(service: HostService): boolean {
  return CONTROL_PLANE.test(programOf(service));
}

/** Returns the paths on the host that the flags of these programs name. The control plane does not start without a required one. */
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
      // No flag names the key of etcd's CA, but certificates cannot be renewed without it.
      path.replace(/\.crt$/, '.key').replace(/\.pem$/, '-key.pem'),
      ...pathsInText(readText(path)).flatMap((inner) => service.onHost(inner) ?? []),
    ]),
  ];
}

/**
 * Returns what may be paths of input files in YAML, a systemd unit or a file of variables. k3s passes flags on to Kubernetes inside its
 * own settings, as in `kube-apiserver-arg: [audit-policy-file=/a.yaml]`, so no list of fields would be complete.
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

/** Keeps every use of a flag, because `--service-account-key-file` may be repeated. */
function listFlags(words: readonly string[]): [string, string][] {
  return words.flatMap((word, index) =>
    word.startsWith('-') ? [...flagsOfWords(words.slice(index, index + (word.includes('=') ? 1 : 2)))].slice(0, 1) : [],
  );
}
