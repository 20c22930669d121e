import type { Container } from './stateful-set.ts';

export interface Pod {
  name: string;
  namespace: string;
  ordinal: number;
}

/** Marks a setting whose value is known only when the pod runs, because it comes from a Secret, the pod's address or a script. */
export const UNRESOLVED = Symbol('unresolved');
export type Setting = string | typeof UNRESOLVED | undefined;

/** Matches one shell word, which consists of quoted parts, substitutions and plain characters. */
const WORD = String.raw`(?:"[^"]*"|'[^']*'|\$\([^)]*\)|\$\{[^}]*\}|[^\s;&|\\"'])+`;
/** Matches `NAME=word` in a shell script. */
const ASSIGNMENT = new RegExp(String.raw`(?:^|[\s;])([A-Za-z_]\w*)=(${WORD})`, 'g');
const SHELL = /(?:^|\/)(?:sh|bash|ash|dash)$/;

/** Reads etcd's settings in one pod from the flags and `ETCD_` environment variables of its container, including those inside `sh -c`. */
export class EtcdFlags {
  /** The environment variables. An unknown value is kept as `$(NAME)`, so that any setting that uses it becomes `UNRESOLVED`. */
  readonly #variables = new Map<string, string>();
  readonly #commandLine: string[];
  /** The script without its comments, if the container's command is a shell. */
  readonly #script: string | undefined;

  constructor({ command = [], args = [], env = [] }: Container, pod: Pod) {
    const downwardFields: Record<string, string> = {
      'metadata.name': pod.name,
      'metadata.namespace': pod.namespace,
      "metadata.labels['statefulset.kubernetes.io/pod-name']": pod.name,
      "metadata.labels['apps.kubernetes.io/pod-index']": String(pod.ordinal),
    };
    for (const { name, value = '', valueFrom } of env) {
      const resolved =
        valueFrom === undefined ? this.expandAsKubelet(value) : downwardFields[valueFrom.fieldRef?.fieldPath ?? ''];
      this.#variables.set(name, resolved ?? `$(${name})`);
    }
    this.#commandLine = [...command, ...args].map((word) => this.expandAsKubelet(word));
    if (!SHELL.test(this.#commandLine[0] ?? '')) return;
    this.#script = this.#commandLine
      .slice(1)
      .join('\n')
      .replaceAll(/^[ \t]*#.*$/gm, '');
    if (!this.#variables.has('HOSTNAME')) this.#variables.set('HOSTNAME', pod.name);
    const assigned = new Map<string, string>();
    for (const [, name = '', word = ''] of this.#script.matchAll(ASSIGNMENT)) {
      const value = this.#expandAsShell(word);
      // If the script assigns different values to a variable, leave the variable unresolved. It is unknown which branch of the script runs.
      assigned.set(name, (assigned.get(name) ?? value) === value ? value : `$(${name})`);
      this.#variables.set(name, assigned.get(name)!);
    }
  }

  /** Whether etcd uses a configuration file, in which case it ignores all flags and environment variables. */
  get hasConfigFile(): boolean {
    return this.#flagOrVariable('config-file') !== undefined;
  }

  get(flag: string): Setting {
    return this.hasConfigFile ? undefined : this.#flagOrVariable(flag);
  }

  /** Returns whether a boolean flag may be true. Go accepts the value of a boolean flag only after `=`. */
  isOn(flag: string): boolean {
    // Matches `--flag=value`, or a bare `--flag`, which means true. Go's false values all begin with 0, f or F.
    const [flagMatch, value = 'true'] =
      new RegExp(String.raw`--${flag}(?:=["']?(\S*)|(?![\w-]))`).exec(this.#script ?? this.#commandLine.join(' ')) ??
      [];
    const setting = flagMatch === undefined ? (this.get(flag) ?? 'false') : value;
    return setting === UNRESOLVED || !/^[0f]/i.test(setting);
  }

  /** Expands `$(NAME)` with the environment variables defined earlier. An unknown name is left as it is, as in Kubernetes. */
  expandAsKubelet(text: string): string {
    return text.replaceAll(/\$\$|\$\((\w+)\)/g, (whole, name?: string) =>
      name === undefined ? '$' : (this.#variables.get(name) ?? whole),
    );
  }

  #flagOrVariable(flag: string): Setting {
    const variable = this.#variables.get(`ETCD_${flag.toUpperCase().replaceAll('-', '_')}`);
    // On a command line, the last flag wins. In a script, any of them may be the one that runs, so they must agree.
    const flagValues = new Set(
      this.#script === undefined ? this.#valuesInCommandLine(flag).slice(-1) : this.#valuesInScript(flag),
    );
    const [value = variable, conflictingValue] = flagValues;
    // A remaining `$` or backquote is a substitution that could not be expanded.
    if (conflictingValue !== undefined || /[$`]/.test(value ?? '')) return UNRESOLVED;
    return value === '' ? undefined : value;
  }

  /** Finds the values of a flag. Go accepts one dash or two, and the value either after `=` or as the next word. */
  #valuesInCommandLine(flag: string): string[] {
    return this.#commandLine.flatMap((word, index) => {
      const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
      return name === flag ? [value ?? this.#commandLine[index + 1] ?? ''] : [];
    });
  }

  #valuesInScript(flag: string): string[] {
    const pattern = new RegExp(String.raw`(?:^|\s)--${flag}(?:=|\s+)(${WORD})`, 'g');
    return [...(this.#script ?? '').matchAll(pattern)].map(([, word = '']) => this.#expandAsShell(word));
  }

  /** Removes the quotes, and expands `$NAME`, `${NAME}` and calls of `hostname`. Unknown variables are left as they are. */
  #expandAsShell(word: string): string {
    return word
      .replaceAll(/["']/g, '')
      .replaceAll(/\$\(hostname\)|`hostname`/g, '${HOSTNAME}')
      .replaceAll(
        /\$\{(\w+)\}|\$(\w+)/g,
        (whole, braced?: string, bare?: string) => this.#variables.get(braced ?? bare ?? '') ?? whole,
      );
  }
}
