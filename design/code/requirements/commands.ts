/** Commands that tell what the files do not, for each platform. */
import type { Subject, Verdict } from './types';

type Check = NonNullable<Verdict['check']>;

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
  return platform === 'fly' ? `fly ssh console -C ${quoted}` : command;
}

/** Prints the value of an Elixir expression on a running node. */
export function evaluating(subject: Subject, code: string, expect: string): Check {
  const { node, needs, platform } = subject;
  const release = node.executable ?? `${platform === 'fly' ? '/app/' : ''}bin/${node.release ?? needs.app}`;
  const start = node.startedBy === 'mix' ? 'elixir --name probe@127.0.0.1 --cookie COOKIE --rpc-eval NODE' : `${release} rpc`;
  return { command: onNode(subject, `${start} 'IO.inspect(${code})'`), expect };
}

/** Shows how a deploy went, where no file says how it goes. */
export const startTimes = (subject: Subject, expect: string): Check =>
  evaluating(
    subject,
    ':rpc.multicall(:erlang, :statistics, [:wall_clock])',
    `After a deploy, the first number of each pair is a node’s uptime in milliseconds. ${expect}`,
  );
