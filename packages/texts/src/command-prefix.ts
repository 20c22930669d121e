import { commandPrefix, shownPrefix, SUDO_PREFIX } from './prefix-env.ts';

/**
 * The subcommands that are shown with the deployment's prefix, such as a `docker compose run` call, in place of `etcd-ops`. `init` is not
 * among them, because it is also suggested for other machines.
 */
const PREFIXED_COMMANDS =
  'apply at backup check cluster compact copy deleted diff ensure export fleet gc get hash help history import info inspect list members ' +
  'merge mirror notify pin protect recover restore rollback service setup status ui ui-user undelete unpin usage v2 verify version';
/** These subcommands must run directly on a host, so their only prefix is sudo. */
const ON_HOST = /^etcd-ops (?:ensure|ui|v2)$/;
/** These subcommands read no settings, so they need no sudo. */
const WITHOUT_SETTINGS = /^etcd-ops (?:help|version)$/;

/**
 * Matches the start of a command. `snapshot` matches only with flags, because plain `etcd-ops snapshot` refers to the daemon that runs on a
 * host.
 */
const PROGRAM = `etcd-ops (?:${PREFIXED_COMMANDS.replaceAll(' ', '|')}|snapshot(?= -))|nats req`;
/** Matches what may precede a command: the start of a line or column, a backquote or a colon. Elsewhere, `etcd-ops` is the product name. */
const BEFORE = '(?<=^ ?|  |`|&& |(?<!etcd-ops): |：)';
/**
 * Matches the arguments of a command. The arguments must be part of the match, because a quoted etcd key among them could otherwise be
 * mistaken for another command.
 */
const ARGUMENTS = String.raw`(?:'[^'\n]*'|\\\n|:(?! )|[^'\n:：&\x60])*`;
/** Matches commands and quoted texts. A quoted text is a user's name or key, and is left unchanged. */
const COMMANDS = new RegExp(String.raw`"[^"\n]*"|(?<= )'[^'\n]*'|${BEFORE}(${PROGRAM})(?![\w-])(${ARGUMENTS})`, 'gm');

/** Matches a prefix such as `docker compose -p prod run --rm cli`. The groups are the text before `run`, and the options after it. */
const COMPOSE_CLI = /^(.*\bcompose\b.*?) run (.*)\bcli$/;
const USES_SSH = / --ssh\b| --recovery\b|^etcd-ops recover (?:cluster|member|quorum|undo)\b/;
/**
 * The options that give the Compose service `cli` the user's name, SSH keys and agent (see deploy/compose/image/start-cli.sh). They contain
 * no double quotes, so that a command can be copied out of JSON.
 */
const SSH_OPTIONS =
  '-u root -e SSH_USER=$(id -un) -v ~/.ssh:/ssh:ro ${SSH_AUTH_SOCK:+--volume=$SSH_AUTH_SOCK:/ssh-agent}';

/** Returns the Compose invocation, such as `docker compose -p prod`, if the prefix runs the service `cli` of deploy/compose.yaml. */
export function composeCall(prefix = commandPrefix()): string | undefined {
  return COMPOSE_CLI.exec(prefix)?.[1];
}

/**
 * Rewrites the commands in a text so that they can be pasted in this deployment, for example by starting them with `docker compose run`.
 * Texts are written with plain `etcd-ops`, because they are stored and sent between processes. The deployment's prefix is added only when a
 * text is shown.
 */
export function withCommandPrefix(text: string, prefix = shownPrefix()): string {
  return prefix === '' ? text : replaceCommands(text, (program, rest) => prefixCommand(program, rest, prefix));
}

/** Replaces each suggested command in a text. `program` is its start, such as `etcd-ops status`, and `rest` has its arguments. */
export function replaceCommands(text: string, replace: (program: string, rest: string) => string): string {
  return text.replaceAll(COMMANDS, (found, program: string | undefined, rest: string) =>
    // A match without a program is a quoted text.
    program === undefined ? found : replace(program, rest),
  );
}

function prefixCommand(program: string, rest: string, prefix: string): string {
  const [, compose, runOptions] = COMPOSE_CLI.exec(prefix) ?? [];
  const command = program + rest;
  const subcommand = command.slice('etcd-ops '.length);
  const unprefixed = prefix === SUDO_PREFIX ? WITHOUT_SETTINGS : ON_HOST;
  if (unprefixed.test(program)) return command;
  if (compose === undefined) {
    // Only Compose has its own way to run `nats req` or a service.
    return program === 'nats req' || program === 'etcd-ops service' ? command : `${prefix} ${subcommand}`;
  }
  if (program === 'nats req') return `${compose} run ${runOptions}nats-box ${command}`;
  // Without --no-deps, `docker compose up` would also apply clusters.yaml, which the user may still be editing.
  if (program === 'etcd-ops service') return `${compose} up --wait --no-deps${rest}`;
  // Use the Compose service `apply`, because only that service has the flags that name the fleet file.
  if (subcommand === 'apply') return `${compose} run ${runOptions}apply`;
  return USES_SSH.test(command)
    ? `${compose} run ${runOptions}${SSH_OPTIONS} cli ${subcommand}`
    : `${prefix} ${subcommand}`;
}
