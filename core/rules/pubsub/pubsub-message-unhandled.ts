import { type CallSite, placeOf } from '../../analysis/calls/call-graph';
import { mayBeReachable } from '../../analysis/processes/reachability';
import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { lastPart } from '../../analysis/sources/project-sources';
import type { Code } from '../../analysis/summaries/project-code';
import type { ModuleSummary, Summary } from '../../analysis/summaries/summary';
import { type Shape, shapeOfPattern, shapesOverlap } from '../../analysis/values/pattern-matching';
import { type FileFacts, findFunction, isProcess, type ModuleDef } from '../../elixir/facts';
import { senderOption } from '../../libraries/phoenix-pubsub';
import { compareVersions } from '../../libraries/versions';
import { exactVersionOf } from '../../lint/coverage';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Finding, RelatedPlace, Rule, Suggestion } from '../../lint/rule';
import { clusterEvidenceOf, isApplication } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import {
  broadcastsTo,
  formatMessage,
  isNearMiss,
  type Message,
  mayShareServer,
  shapeOfMessage,
  subscriptionsOf,
} from './analysis/broadcasts';
import { handleInfoClauseSuggestions } from './edits/pubsub-subscriber';

export default {
  id: 'pubsub-message-unhandled',
  summary: 'A process subscribes to a topic and crashes on a message that is broadcast there.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds a clause only to a GenServer, a LiveView, a channel or a GenStage, whose result it knows.',
  readsPrevious: true,
  triggers: { words: ['handle_info'] },

  *check(file, { project, previous }) {
    if (!project) return;
    for (const module of file.modules) {
      const range = findFunction(module, 'handle_info', 2)?.nameRange;
      if (!range) continue;
      const listener = listenerOf(file, module);
      const missed = unhandledMessagesOf(listener, project, project);
      if (missed.length > 0) {
        yield { range, ...unhandledFinding(file, module, project, missed) };
      } else if (previous && clusterEvidenceOf(project) === 'signs') {
        const finding = rollingDeployFinding(listener, project, previous, (messages) =>
          handleInfoClauseSuggestions(file, module, messages),
        );
        // Only `info` for a LiveView: it remounts automatically, and the problem ends with the deploy.
        if (finding) yield { range, ...finding, ...(module.behaviours.includes('Phoenix.LiveView') && { severity: 'info' as const }) };
      }
    }
  },
} satisfies Rule;

function unhandledFinding(
  file: FileFacts,
  module: ModuleDef,
  project: ProjectFacts,
  missed: readonly UnhandledMessage[],
): Omit<Finding, 'range'> {
  const patterns = findFunction(module, 'handle_info', 2)?.clauses.flatMap(({ clause }) => clause.patterns[0] ?? []) ?? [];
  const nearMisses = missed.flatMap(({ what, message }) =>
    patterns
      .filter((e) => isNearMiss(shapeOfPattern(e), message))
      .map(({ range }) => ({ message: `This clause nearly matches ${what}.`, range })),
  );
  const subscribed = missed.slice(0, 1).map(({ subscription }) => ({ message: 'The process subscribes here.', ...placeOf(subscription) }));
  const messages = missed.map(({ message }) => message);
  const advice = nearMisses.length > 0 ? 'Make a `handle_info` clause match' : 'Add a `handle_info` clause for';
  return {
    ...((isUnrouted(module, project.code) || filesWithHooks(module.behaviours, project.code).length > 0) && { severity: 'info' }),
    message: `Unhandled broadcast: this subscriber crashes with \`FunctionClauseError\`. ${advice} ${formatMessageList(missed)}.`,
    related: [...missed.map(broadcastLocationOf), ...nearMisses, ...subscribed],
    ...offering(() =>
      nearMisses[0]
        ? noEdit('This clause nearly matches, and a new one that ignores the message would hide its mistake.', nearMisses[0])
        : handleInfoClauseSuggestions(file, module, messages),
    ),
  };
}

/** Whether the module is a LiveView that seems unused: no router or other module names it, and the project has no `live_render`. */
const isUnrouted = ({ name, behaviours }: ModuleDef, code: Code): boolean =>
  behaviours.includes('Phoenix.LiveView') &&
  code.mentions('pipe_through') &&
  !code.mentions('live_render') &&
  code.filesWith(['pipe_through', lastPart(name)]).length === 0 &&
  !code.isNamedElsewhere(name);

function rollingDeployFinding(
  listener: Listener,
  project: ProjectFacts,
  previous: ProjectFacts,
  clausesFor: (messages: readonly Message[]) => readonly Suggestion[],
): Omit<Finding, 'range'> | undefined {
  const old = previous.code.gatherAt(listener.name, listenersIn).find(({ name }) => name === listener.name);
  if (!old) return undefined;
  const before = unhandledMessagesOf(old, previous, previous);
  const isNew = ({ what }: UnhandledMessage): boolean => !before.some((other) => other.what === what);
  const added = unhandledMessagesOf(old, previous, project).filter(isNew);
  if (added.length > 0) {
    const message = `Unhandled broadcast in a rolling deploy: the old version of this process crashes on ${formatMessageList(added)}. Deploy the clause before the broadcast.`;
    return {
      message,
      related: added.map(broadcastLocationOf),
      whyNoEdit: () => noEdit('The code that crashes is already deployed, so the cure is the order of your releases.'),
    };
  }
  const dropped = unhandledMessagesOf(listener, project, previous).filter(isNew);
  if (dropped.length === 0) return undefined;
  return {
    message: `Unhandled broadcast in a rolling deploy: old nodes still send ${formatMessageList(dropped)}, which crashes this process. Keep the clause for one more release.`,
    suggestions: () => clausesFor(dropped.map(({ message }) => message)),
  };
}

interface Listener {
  readonly name: string;
  readonly path: string;
  /** The message pattern of each `handle_info/2` clause. Undefined if there is nothing to check, as with a catch-all clause. */
  readonly clauses: readonly Shape[] | undefined;
}

const listenersIn = (file: FileFacts) => file.modules.map((module) => listenerOf(file, module));

function listenerOf({ path, broken }: FileFacts, module: ModuleDef): Listener {
  const clauses = findFunction(module, 'handle_info', 2)?.clauses.map(({ clause }) => shapeOfPattern(clause.patterns[0]));
  const isSafe = broken || !isProcess(module) || module.behaviours.includes('Phoenix.LiveComponent');
  return { name: module.name, path, clauses: isSafe || clauses?.includes(undefined) ? undefined : clauses };
}

interface UnhandledMessage {
  readonly what: string;
  readonly message: Message;
  readonly at: CallSite;
  readonly subscription: CallSite;
}

/**
 * Returns the messages broadcast in `sending` that the listener in `own` subscribes to but has no clause for. The two may be different
 * versions of one project.
 */
function unhandledMessagesOf({ name, path, clauses }: Listener, own: ProjectFacts, sending: ProjectFacts): readonly UnhandledMessage[] {
  const module = clauses && own.code.moduleNamed(name);
  if (!module || mayHaveHiddenClauses(module, own.code) || hasHooks(module, own.code)) return [];
  const missed = new Map<string, UnhandledMessage>();
  const callbacks = own.code.functionsOf(name).filter((fn) => fn.path === path && fn.callback !== undefined);
  const ignoresSender = compareVersions(exactVersionOf(own, senderOption.package) ?? senderOption.since, senderOption.since) < 0;
  for (const subscription of callbacks.flatMap((fn) => [...subscriptionsOf(own.code, fn)])) {
    if (subscription.hasSender && !ignoresSender) continue;
    for (const { message, at } of broadcastsTo(sending.code, subscription.topic).filter((one) => mayShareServer(one, subscription))) {
      const what = formatMessage(message);
      // A channel forwards endpoint broadcasts to its client or to `handle_out/3`, not to `handle_info/2`.
      const isSentOn = 'event' in message && module.behaviours.includes('Phoenix.Channel');
      if (isSentOn || missed.has(what) || clauses.some((pattern) => shapesOverlap(pattern, shapeOfMessage(message)))) continue;
      if (!isApplication(sending) || mayBeReachable(sending.code, at.function))
        missed.set(what, { what, message, at, subscription: subscription.at });
    }
  }
  return [...missed.values()];
}

const formatMessageList = (missed: readonly UnhandledMessage[]): string =>
  missed.length > 2 ? `${missed[0]?.what} and ${missed.length - 1} others` : missed.map(({ what }) => what).join(' and ');

const broadcastLocationOf = ({ what, at }: UnhandledMessage): RelatedPlace => ({ message: `${what} is broadcast here.`, ...placeOf(at) });

const filesWithHooks = (behaviours: readonly string[], code: Code): ReturnType<Code['filesWith']> =>
  behaviours.includes('Phoenix.LiveView') ? code.filesWith(['attach_hook', ':handle_info']) : [];

/**
 * Whether an `attach_hook(socket, name, :handle_info, …)` may apply to this LiveView. Such a hook can consume any message before the
 * LiveView's own clauses.
 */
function hasHooks({ name, behaviours }: ModuleSummary, code: Code): boolean {
  // A hook that another LiveView attaches in its `mount/3` applies only to that LiveView.
  const isOfOtherPage = (fn: Summary): boolean => fn.module !== name && fn.name === 'mount' && fn.behaviour === 'Phoenix.LiveView';
  const files = filesWithHooks(behaviours, code);
  const attaching = files.map(({ functions }) => functions.filter(({ steps }) => steps.some(({ calls }) => calls.endsWith('attach_hook'))));
  return attaching.some((functions) => functions.length === 0 || !functions.every(isOfOtherPage));
}
