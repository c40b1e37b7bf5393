/** Result types and helpers shared by the cluster formation checks. */

import type { Place, TextEdit } from '../../text/positions';
import { displayText, literalOf, type SymbolicText, unknownPartsIn } from '../platforms/values';
import { isOneOffCommand } from '../platforms/workload';
import type { ProjectFacts } from '../project';
import { runsDevelopmentStage } from './development-stage';
import type { Check, ContradictionId } from './model';
import type { DiscoveryDialer, Node } from './node';

/** A misconfiguration that the files prove. Becomes a `Contradiction` in the model. */
export interface Problem {
  readonly id: ContradictionId;
  readonly fileToEdit?: string | undefined;
  readonly message: string;
  readonly place: Place;
  readonly others: readonly (Place & { readonly message: string })[];
  /** Present only if the right edit does not depend on other nodes or environments. */
  readonly fix?: { readonly title: string; readonly edits: readonly (Place & TextEdit)[] };
  /** Why there is no `fix`, if the reason of the problem's rule does not apply. */
  readonly whyNoFix?: string;
}

export type ManualCheck = Omit<Check, 'place' | 'deployments'> & { readonly place: Place };

export interface CheckContext {
  readonly project: ProjectFacts;
  readonly node: Node;
  /** The nodes of the same environment and platform, this one included. */
  readonly peers: readonly Node[];
  /** The discoveries that apply to this node and are not disabled. */
  readonly configured: readonly DiscoveryDialer[];
  /** The subset of `configured` that a supervisor starts and that can work on the node's platform. */
  readonly dialers: readonly DiscoveryDialer[];
  /** Whether the files show that another discovery connects these nodes whenever this one runs. */
  connectsWithout(dialer: DiscoveryDialer): boolean;
}

export type FormationChecker = (subject: CheckContext) => Iterable<Problem | ManualCheck>;

export const placeOf = ({ path, range }: Place): Place => ({ path, range });

export const relatedLocation = (place: Place | undefined, message: string): Problem['others'] =>
  place ? [{ ...placeOf(place), message }] : [];

/** Returns the location of the first match in a file or a range of it. If the pattern ends with a group, locates only that group. */
export function locateMatch(
  { project }: CheckContext,
  { path, range }: Pick<Place, 'path'> & Partial<Place>,
  pattern: RegExp | string,
): Place | undefined {
  const text = project.textOf(path)?.slice(range?.start, range?.end) ?? '';
  const match = typeof pattern === 'string' ? Object.assign([pattern], { index: text.indexOf(pattern) }) : pattern.exec(text);
  if (!match || match.index < 0) return undefined;
  const end = (range?.start ?? 0) + match.index + (match[0]?.length ?? 0);
  return { path, range: { start: end - (match.at(-1)?.length ?? 0), end } };
}

export const isDiscoveryEnabled = ({ enabled }: DiscoveryDialer): boolean => enabled.value === true;

export const hasSeveralReplicas = ({ container }: Node): boolean => (container?.replicas?.max ?? container?.replicas?.min ?? 0) > 1;

export const runsOneOffCommand = (container: Node['container']): boolean => isOneOffCommand(container?.command?.words ?? []);

/** Whether every unknown part has an identifying label, such as a variable name, so that texts can be compared by their display form. */
export const isComparableByDisplayText = (text: SymbolicText): boolean =>
  unknownPartsIn(text).every((hole) => !hole.unread && !hole.options && (hole.variable ?? hole.isName ?? hole.changes));

/** Whether two names differ only in case, in `-` versus `_`, or by a suffix such as `_web`. */
export function isSimilarName(name: string, wanted: string): boolean {
  const [short = '', long = ''] = [name, wanted].map((each) => each.toLowerCase().replaceAll('-', '_')).sort((a, b) => a.length - b.length);
  return short === long || long.startsWith(`${short}_`);
}

/** Whether discovery is known to look for this node's own basename, rather than that of another application. */
export function targetsOwnBasename({ name }: Node, { basename, finder }: DiscoveryDialer): boolean {
  if (!basename) return finder.basename === undefined;
  return name.value !== undefined && isComparableByDisplayText(basename) && displayText(name.value.base) === displayText(basename);
}

/** Wraps a shell command so that it runs in the node's container, for example with `kubectl exec`. */
export function commandOnNode({ container }: Node, command: string): string {
  const name = container?.names.find((each) => /^[\w.-]+$/.test(each)) ?? 'NAME';
  if (container?.platform === 'kubernetes') return `kubectl exec POD -- ${command}`;
  if (container?.platform === 'compose') return `docker compose exec ${name} ${command}`;
  return container?.platform === 'fly' ? `fly ssh console -C "${command.replaceAll('"', '\\"')}"` : command;
}

/** Returns a shell command that prints the value of an Elixir expression on the running node. It names no container that lacks the release. */
export function rpcCommandFor(node: Node, code: string): string {
  const command = `${node.container?.platform === 'fly' ? '/app/' : ''}bin/${node.release?.name ?? 'APP'} rpc 'IO.inspect(${code})'`;
  return runsDevelopmentStage(node) ? command : commandOnNode(node, command);
}

/** Returns the text if it is a literal that needs no shell quoting, and the placeholder otherwise. */
export function shellSafeLiteral(text: SymbolicText | undefined, placeholder: string): string {
  const literal = text && literalOf(text);
  return literal !== undefined && /^\w[\w.,=/-]*$/.test(literal) ? literal : placeholder;
}
