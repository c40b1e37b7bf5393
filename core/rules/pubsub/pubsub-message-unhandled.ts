import { type CallSite, placeOf } from '../../analysis/calls/call-graph';
import { isRun } from '../../analysis/processes/reachability';
import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { lastPart } from '../../analysis/sources/project-sources';
import type { Code } from '../../analysis/summaries/project-code';
import type { ModuleSummary, Summary } from '../../analysis/summaries/summary';
import { overlap, type Shape, shapeOfPattern } from '../../analysis/values/pattern-matching';
import type { FileFacts, ModuleDef } from '../../elixir/facts';
import { findFunction, isProcess } from '../../elixir/facts';
import type { Finding, Related, Rule, Suggestion } from '../../lint/rule';
import { evidenceOf, isApplication } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { broadcastsTo, isNearMiss, type Message, mayReach, shapeOfMessage, shown, subscriptionsOf } from './analysis/broadcasts';
import { clauseSuggestions } from './edits/pubsub-subscriber';

export default {
  id: 'pubsub-message-unhandled',
  summary: 'A process subscribes to a topic and crashes on a message that is broadcast there.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['handle_info'] },

  *check(file, { project, previous }) {
    if (!project) return;
    for (const module of file.modules) {
      const range = findFunction(module, 'handle_info', 2)?.nameRange;
      if (!range) continue;
      const listener = listenerOf(file, module);
      const missed = missedBy(listener, project, project);
      if (missed.length > 0) {
        yield { range, ...unhandled(file, module, project, missed) };
      } else if (previous && evidenceOf(project) === 'signs') {
        const finding = betweenVersions(listener, project, previous, (messages) => clauseSuggestions(file, module, messages));
        // A page mounts again by itself, and this lasts only as long as the deployment.
        if (finding) yield { range, ...finding, ...(module.behaviours.includes('Phoenix.LiveView') && { severity: 'info' as const }) };
      }
    }
  },
} satisfies Rule;

function unhandled(file: FileFacts, module: ModuleDef, project: ProjectFacts, missed: readonly Missed[]): Omit<Finding, 'range'> {
  const patterns = findFunction(module, 'handle_info', 2)?.clauses.flatMap(({ clause }) => clause.patterns[0] ?? []) ?? [];
  const nearMisses = missed.flatMap(({ what, message }) =>
    patterns
      .filter((e) => isNearMiss(shapeOfPattern(e), message))
      .map(({ range }) => ({ message: `This clause nearly matches ${what}.`, range })),
  );
  const subscribed = missed.slice(0, 1).map(({ subscription }) => ({ message: 'The process subscribes here.', ...placeOf(subscription) }));
  const messages = missed.map(({ message }) => message);
  const remedy = nearMisses.length > 0 ? 'Make a `handle_info` clause match' : 'Add a `handle_info` clause for';
  return {
    ...((isUnrouted(module, project.code) || filesWithHooks(module.behaviours, project.code).length > 0) && { severity: 'info' }),
    message: `Unhandled broadcast: this subscriber crashes with \`FunctionClauseError\`. ${remedy} ${listed(missed)}.`,
    related: [...missed.map(broadcastOf), ...nearMisses, ...subscribed],
    // A clause that ignores the message would hide that another one was meant to take it.
    suggestions: () => (nearMisses.length > 0 ? [] : clauseSuggestions(file, module, messages)),
  };
}

/** A LiveView that no router of the project names, and that no other page renders. */
const isUnrouted = ({ name, behaviours }: ModuleDef, code: Code): boolean =>
  behaviours.includes('Phoenix.LiveView') &&
  code.mentions('pipe_through') &&
  !code.mentions('live_render') &&
  code.filesWith(['pipe_through', lastPart(name)]).length === 0 &&
  !code.isNamedElsewhere(name);

function betweenVersions(
  listener: Listener,
  project: ProjectFacts,
  previous: ProjectFacts,
  clausesFor: (messages: readonly Message[]) => readonly Suggestion[],
): Omit<Finding, 'range'> | undefined {
  const old = previous.code.gatherAt(listener.name, listenersIn).find(({ name }) => name === listener.name);
  if (!old) return undefined;
  const before = missedBy(old, previous, previous);
  const isNew = ({ what }: Missed): boolean => !before.some((other) => other.what === what);
  const added = missedBy(old, previous, project).filter(isNew);
  if (added.length > 0) {
    const message = `Unhandled broadcast in a rolling deploy: the old version of this process crashes on ${listed(added)}. Deploy the clause before the broadcast.`;
    return { message, related: added.map(broadcastOf) };
  }
  const dropped = missedBy(listener, project, previous).filter(isNew);
  if (dropped.length === 0) return undefined;
  return {
    message: `Unhandled broadcast in a rolling deploy: old nodes still send ${listed(dropped)}, which crashes this process. Keep the clause for one more release.`,
    suggestions: () => clausesFor(dropped.map(({ message }) => message)),
  };
}

interface Listener {
  readonly name: string;
  readonly path: string;
  /** What each clause of `handle_info/2` takes; undefined where no message can crash the process. */
  readonly clauses: readonly Shape[] | undefined;
}

const listenersIn = (file: FileFacts) => file.modules.map((module) => listenerOf(file, module));

function listenerOf({ path, broken }: FileFacts, module: ModuleDef): Listener {
  const clauses = findFunction(module, 'handle_info', 2)?.clauses.map(({ clause }) => shapeOfPattern(clause.patterns[0]));
  const isSafe = broken || !isProcess(module) || module.behaviours.includes('Phoenix.LiveComponent');
  return { name: module.name, path, clauses: isSafe || clauses?.includes(undefined) ? undefined : clauses };
}

interface Missed {
  readonly what: string;
  readonly message: Message;
  readonly at: CallSite;
  readonly subscription: CallSite;
}

/** The messages of `sending` that a process of `own` subscribes to and has no clause for. They may be two versions of a project. */
function missedBy({ name, path, clauses }: Listener, own: ProjectFacts, sending: ProjectFacts): readonly Missed[] {
  const module = clauses && own.code.moduleNamed(name);
  if (!module || mayHaveHiddenClauses(module, own.code) || hasHooks(module, own.code)) return [];
  const missed = new Map<string, Missed>();
  const callbacks = own.code.functionsOf(name).filter((fn) => fn.path === path && fn.callback !== undefined);
  for (const subscription of callbacks.flatMap((fn) => [...subscriptionsOf(own.code, fn)])) {
    for (const { message, at } of broadcastsTo(sending.code, subscription.topic).filter((one) => mayReach(one, subscription))) {
      const what = shown(message);
      // What an endpoint sends on the topic of a channel goes to its client, or to `handle_out/3`.
      const isSentOn = 'event' in message && module.behaviours.includes('Phoenix.Channel');
      if (isSentOn || missed.has(what) || clauses.some((pattern) => overlap(pattern, shapeOfMessage(message)))) continue;
      if (!isApplication(sending) || isRun(sending.code, at.function))
        missed.set(what, { what, message, at, subscription: subscription.at });
    }
  }
  return [...missed.values()];
}

const listed = (missed: readonly Missed[]): string =>
  missed.length > 2 ? `${missed[0]?.what} and ${missed.length - 1} others` : missed.map(({ what }) => what).join(' and ');

const broadcastOf = ({ what, at }: Missed): Related => ({ message: `${what} is broadcast here.`, ...placeOf(at) });

const filesWithHooks = (behaviours: readonly string[], code: Code): ReturnType<Code['filesWith']> =>
  behaviours.includes('Phoenix.LiveView') ? code.filesWith(['attach_hook', ':handle_info']) : [];

/** `attach_hook(socket, :toasts, :handle_info, …)` takes messages of a page before its own clauses do: which ones, its function decides. */
function hasHooks({ name, behaviours }: ModuleSummary, code: Code): boolean {
  // A hook that another page attaches in its own `mount/3` applies only to that page.
  const isOfOtherPage = (fn: Summary): boolean => fn.module !== name && fn.name === 'mount' && fn.behaviour === 'Phoenix.LiveView';
  const files = filesWithHooks(behaviours, code);
  const attaching = files.map(({ functions }) => functions.filter(({ steps }) => steps.some(({ calls }) => calls.endsWith('attach_hook'))));
  return attaching.some((functions) => functions.length === 0 || !functions.every(isOfOtherPage));
}
