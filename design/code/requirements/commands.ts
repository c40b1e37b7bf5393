/** Commands that tell what the files do not, for each platform. */
import { backtickedName } from '../../../core/text/markdown';
import type { Guide, Subject } from './types';

export const namespaceFlagOf = ({ node }: Subject): string => (node.container?.pod?.namespace ? ` -n ${node.container.pod.namespace}` : '');

/** The arguments with which `kubectl` finds the workload. */
export function workloadOf(subject: Subject): string {
  const { container } = subject.node;
  return `${container?.pod?.kind.toLowerCase() ?? 'KIND'}/${container?.name ?? 'NAME'}${namespaceFlagOf(subject)}`;
}

export function onNode(subject: Subject, command: string): string {
  const { node, platform } = subject;
  const quoted = `"${command.replace(/["$\\]/g, '\\$&')}"`;
  const container = node.container?.pod?.container;
  if (platform === 'kubernetes') return `kubectl exec POD${namespaceFlagOf(subject)}${container ? ` -c ${container}` : ''} -- ${command}`;
  if (platform === 'compose') return `docker compose exec ${node.container?.name ?? 'SERVICE'} ${command}`;
  if (platform === 'ecs') return `aws ecs execute-command --cluster CLUSTER --task TASK --interactive --command ${quoted}`;
  return platform === 'fly' ? `fly ssh console --select -C ${quoted}` : command;
}

/** Runs Elixir code on a running node. `quoted` is that code as a word of the shell. */
export function rpcOf({ node, needs, platform }: Subject, quoted: string): string {
  const release = node.executable ?? `${node.container || platform === 'fly' ? '/PATH/TO/' : ''}bin/${node.release ?? needs.app}`;
  return `${node.startedBy === 'mix' ? 'elixir --name probe@127.0.0.1 --cookie COOKIE --rpc-eval NODE' : `${release} rpc`} ${quoted}`;
}

/** Why `rpc` may not reach the node, with the remedy. */
export function rpcFaultOf({ node: { sharedPort: place } }: Subject): string | undefined {
  return (
    place &&
    `First move the \`inet_dist_listen\` flags from ${backtickedName(`${place.path}:${place.line}`)} to a \`rel/vm.args.eex\` that the release is built with, or \`rpc\` can fail with \`eaddrinuse\` on the node’s own port.`
  );
}

/** Passes doctor's probe to a node. The user's own shell expands it. */
export function probeCommandOf(subject: Subject): string {
  const probe = '$(netsplit doctor --probe)';
  const remote = `"${rpcOf(subject, `'${probe}'`)}"`;
  if (subject.platform === 'fly') return `fly ssh console -C ${remote}`;
  return subject.platform === 'ecs' ? rpcOf(subject, `"${probe}"`) : onNode(subject, rpcOf(subject, `"${probe}"`));
}

/** Prints the value of an Elixir expression on a running node. */
export function evaluating(subject: Subject, code: string, expect: string): Guide['check'] {
  return { command: onNode(subject, rpcOf(subject, `'IO.inspect(${code})'`)), expect };
}
