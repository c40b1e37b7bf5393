/** What the tests of a formation return, and the questions that they share. */

import type { Place, TextEdit } from '../../text/positions';
import { holesIn, literalOf, show, type Text } from '../platforms/values';
import type { ProjectFacts } from '../project';
import type { Check, ContradictionId } from './model';
import type { Dialer, Node } from './node';

/** A contradiction. Its message says what to change. */
export interface Problem {
  readonly id: ContradictionId;
  readonly message: string;
  readonly place: Place;
  readonly others: readonly (Place & { readonly message: string })[];
  /** Present only where the remedy does not depend on other nodes or environments. */
  readonly fix?: { readonly title: string; readonly edits: readonly (Place & TextEdit)[] };
}

export type Doubt = Omit<Check, 'place' | 'deployments'> & { readonly place: Place };

export interface Subject {
  readonly project: ProjectFacts;
  readonly node: Node;
  /** The nodes of the same environment and platform, this one included. */
  readonly peers: readonly Node[];
  /** The discovery that is meant for this node, and not turned off. */
  readonly configured: readonly Dialer[];
  /** Those of them that a supervisor starts, and that can work on its platform. */
  readonly dialers: readonly Dialer[];
}

export type Test = (subject: Subject) => Iterable<Problem | Doubt>;

export const placeOf = ({ path, range }: Place): Place => ({ path, range });

export const related = (place: Place | undefined, message: string): Problem['others'] => (place ? [{ ...placeOf(place), message }] : []);

/** The first match in a file, or in a range of it. If the pattern ends with a group, the result is only that part. */
export function matchIn(
  { project }: Subject,
  { path, range }: Pick<Place, 'path'> & Partial<Place>,
  pattern: RegExp | string,
): Place | undefined {
  const text = project.textOf(path)?.slice(range?.start, range?.end) ?? '';
  const match = typeof pattern === 'string' ? Object.assign([pattern], { index: text.indexOf(pattern) }) : pattern.exec(text);
  if (!match || match.index < 0) return undefined;
  const end = (range?.start ?? 0) + match.index + (match[0]?.length ?? 0);
  return { path, range: { start: end - (match.at(-1)?.length ?? 0), end } };
}

export const isOn = ({ enabled }: Dialer): boolean => enabled.value === true;

export const hasSeveral = ({ container }: Node): boolean => (container?.replicas?.max ?? container?.replicas?.min ?? 0) > 1;

export function isOneOff(container: Node['container']): boolean {
  const command = container?.command?.words.join(' ') ?? '';
  return /\b(?:eval|migrate|seeds?|test)\b/.test(command) && !/\b(?:start|server|no-halt)\b/.test(command);
}

/** Whether two values with the same label are the same, and two with different labels are meant to differ. */
export const isComparable = (text: Text): boolean =>
  holesIn(text).every((hole) => !hole.unread && !hole.options && (hole.variable ?? hole.isName ?? hole.changes));

/** Whether one of two names was meant to be the other. */
export function isNearly(name: string, wanted: string): boolean {
  const [short = '', long = ''] = [name, wanted].map((each) => each.toLowerCase().replaceAll('-', '_')).sort((a, b) => a.length - b.length);
  return short === long || long.startsWith(`${short}_`);
}

/** Whether discovery looks for nodes like this one, not for those of another application. */
export function seeksOwnName({ name }: Node, { basename, finder }: Dialer): boolean {
  if (!basename) return finder.basename === undefined;
  return name.value !== undefined && isComparable(basename) && show(name.value.base) === show(basename);
}

/** A command that runs in the container or on the machine of a node. */
export function onNode({ container }: Node, command: string): string {
  const name = container?.names.find((each) => /^[\w.-]+$/.test(each)) ?? 'NAME';
  if (container?.platform === 'kubernetes') return `kubectl exec POD -- ${command}`;
  if (container?.platform === 'compose') return `docker compose exec ${name} ${command}`;
  return container?.platform === 'fly' ? `fly ssh console -C "${command.replaceAll('"', '\\"')}"` : command;
}

/** Evaluates Elixir on a running node. */
export const rpcOn = (node: Node, code: string): string =>
  onNode(node, `${node.container?.platform === 'fly' ? '/app/' : ''}bin/${node.release?.name ?? 'APP'} rpc 'IO.inspect(${code})'`);

/** A literal that is safe in a shell command, else the placeholder. */
export function wordOf(text: Text | undefined, placeholder: string): string {
  const literal = text && literalOf(text);
  return literal !== undefined && /^\w[\w.,=/-]*$/.test(literal) ? literal : placeholder;
}
