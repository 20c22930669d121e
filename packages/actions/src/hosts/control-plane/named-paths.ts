import { flagsOfWords } from '../../start-files/member-config.ts';
import { programOf, type HostService } from '../inspect/host-service.ts';

/** Flags whose value is a file that the program writes. */
const OUTPUT_FLAGS = /^(?:audit-log-path|log|log-file|log-outputs|write-config-to|write-kubeconfig|kubeconfig-output)$/;
/** Flags whose file must exist for the program to start, such as `--tls-cert-file` or `--kubeconfig`. */
const REQUIRED_FLAGS = /(?:file|config|-key|-certificate)$/;
/** Matches a YAML or JSON field whose value is a file, for example in a kubeconfig, an admission configuration or a `hostPath`. */
const PATH_FIELD = /(?:file|path|certificate|key|authority|kubeconfig)"?:[ \t]*["']?(\/[^\s"',}]+)/gi;
/**
 * Matches a setting such as `audit-policy-file=/a.yaml`. Group 1 is the word before the path. Group 2 is the absolute path with the rest
 * of its line, up to a quote.
 */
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
        // `--tls-sni-cert-key` takes `cert,key:names`. The filter keeps absolute paths, and drops the `//host` that is left of a URL.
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
  // Comments are removed first.
  return [...text.replaceAll(/(?:^|\s)#.*/g, '').matchAll(SETTING)].flatMap(([, word = '', rest = '']) => {
    // Turn the word into a flag name, for example `K3S_LOG_FILE` into `log-file`.
    const flag = word
      .toLowerCase()
      .replaceAll('_', '-')
      .replace(/^(?:-+|k3s-|rke2-)/, '');
    // `ExecStart` and the like name programs, and `cluster-reset-restore-path` names a snapshot.
    const isInput = !OUTPUT_FLAGS.test(flag) && !/^exec|restore-path$/.test(flag);
    // The path may contain spaces or end at a separator, so both readings are returned.
    return isInput ? [rest.trim(), rest.split(/[\s,:\]}]/)[0]!] : [];
  });
}

function pathsInText(text: string): string[] {
  return [...text.matchAll(PATH_FIELD)].map(([, path]) => path!);
}

/** Lists every occurrence of each flag, because flags such as `--service-account-key-file` may be repeated. */
function listFlags(words: readonly string[]): [string, string][] {
  return words.flatMap((word, index) =>
    // Parse each flag by itself: one word for `--flag=value`, and two for `--flag value`.
    word.startsWith('-') ? [...flagsOfWords(words.slice(index, index + (word.includes('=') ? 1 : 2)))].slice(0, 1) : [],
  );
}
