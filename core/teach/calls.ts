/** Hovers that explain how a distributed call, child spec or process name behaves in a partition. */

import { votingMemberCountOf } from '../analysis/nodes/visible-nodes';
import { definitionOf } from '../analysis/values/data-flow';
import { type FileFacts, parentOf } from '../elixir/facts';
import type { Call, Expr, Tuple } from '../elixir/ir';
import { argumentOf, injectsFunctionsOnUse, splitName } from '../libraries/functions';
import type { Hover } from '../libraries/hover';
import { libraries } from '../libraries/index';
import { kindsWithDerivedPatterns } from '../libraries/kinds';
import { majority, toleratedFailures } from '../libraries/quorum';
import { remoteCall, remoteSend } from '../libraries/rpc';
import { anyConditionHolds, findParts } from '../project/parts';
import type { ProjectFacts } from '../project/project';
import { type Site, siteOf } from '../project/sites';
import { clusterNameOf, registerFunctions } from '../project/usage/cluster-names';
import type { Range } from '../text/positions';
import type { Lesson } from './lesson';

const hovers = libraries.flatMap((library) => library.hovers ?? []);

/** The file being hovered over, and its project. */
interface HoverContext {
  readonly file: FileFacts;
  readonly project: ProjectFacts | undefined;
}

/** Returns the hover for the call, child spec or process name at `offset`, if there is one. */
export function callLessonAt(file: FileFacts, offset: number, project: ProjectFacts | undefined): Lesson | undefined {
  const place = { file, project };
  const isHere = ({ start, end }: Range): boolean => start <= offset && offset <= end;
  for (const calls of file.calls.values()) {
    for (const call of calls) {
      if (!isHere(call.callee)) continue;
      const primitive = hoverForCall(place, call);
      if (primitive) return lesson(`\`${call.module}.${call.name}\``, highlightRange(file, call), primitive, quorumSizeLines(file, call));
    }
  }
  for (const captures of file.captures.values()) {
    const capture = captures.find(({ range }) => isHere(range));
    const name = `${capture?.module}.${capture?.name}`;
    const primitive = capture && hoverAt(place, name, capture.range);
    if (capture && primitive) return lesson(`\`${name}\``, capture.range, primitive);
  }
  for (const e of file.exprs) {
    if (e.kind !== 'tuple' || !isHere(e.range)) continue;
    const found = childSpecLessonAt(place, e, offset) ?? processNameLessonAt(place, e, offset);
    if (found) return found;
  }
  return undefined;
}

function lesson(what: string, range: Range, { split, heal, rules, reference }: Hover, more: readonly string[] = []): Lesson {
  const lines = [`**During a partition:** ${split}`, `**Afterwards:** ${heal}`, ...more];
  const text = `${what} in a partition\n\n${lines.map((line) => `- ${line}`).join('\n')}`;
  return { range, text, rules, ...(reference !== undefined && { reference }) };
}

/** Returns the range to highlight: from the callee to the end of the call, or only the callee if the call spans several lines. */
function highlightRange(file: FileFacts, { callee, range }: Call): Range {
  const whole = { start: callee.start, end: range.end };
  return /[\r\n]/.test(file.text.slice(whole.start, whole.end)) ? callee : whole;
}

function hoverForCall(place: HoverContext, call: Call): Hover | undefined {
  const { file } = place;
  const name = `${call.module}.${call.name}`;
  const [known] = [name, ...injectedFunctionNames(place, call)].flatMap((full) => hoverAt(place, full, call.callee, call.args) ?? []);
  if (known) return known;
  const [target] = call.args;
  if (!target) return undefined;
  if (remoteCall.functions.includes(name)) return isRemote(file, target) ? remoteCall : undefined;
  return remoteSend.functions.includes(name) && isRemote(file, target) ? remoteSend : undefined;
}

/** Maps a call to a function injected by `use` to its library name: `MyApp.Presence.track` to `Phoenix.Presence.track`. */
function injectedFunctionNames({ file, project }: HoverContext, { module = '', name }: Call): readonly string[] {
  const uses = (file.modules.find((def) => def.name === module) ?? project?.code.moduleNamed(module))?.uses ?? [];
  return uses.flatMap((use) => (injectsFunctionsOnUse(use.module) ? `${use.module}.${name}` : []));
}

/** Whether the target is a cluster-wide name, or a `{name, node}` whose node is not `node()`. */
function isRemote(file: FileFacts, target: Expr): boolean {
  const value = definitionOf(file, target);
  if (value.kind !== 'tuple') return false;
  if (clusterNameOf(file, value)) return true;
  const [, node] = value.items;
  return value.items.length === 2 && !(node?.kind === 'call' && node.name === 'node' && node.args.length === 0);
}

/** Picks the function's hover that fits these arguments and this project. */
function hoverAt(place: HoverContext, name: string, range: Range, args: readonly Expr[] = []): Hover | undefined {
  const all = hovers.filter(({ functions }) => functions.includes(name));
  if (all.length === 0) return undefined;
  const site = siteOf(place.file, name, range, args);
  const plain = all.filter(({ when }) => !when);
  const kinds = plain.length > 1 ? kindsAt(place, site, plain[0]?.part) : [];
  return (
    all.find(({ when }) => when && anyConditionHolds(when, site, place)) ??
    plain.find(({ part = '' }) => kinds.length === 0 || kinds.includes(part))
  );
}

/** Returns the kind ids of the parts that a site refers to: those created there, else those named by its first argument, else all. */
function kindsAt(place: HoverContext, { path, range, given }: Site, id: string | undefined): readonly string[] {
  const kind = kindsWithDerivedPatterns.find((each) => [each, ...(each.variants ?? [])].some((variant) => variant.id === id));
  // Skip fallback patterns: they match mere uses, which do not show how the part was created.
  const parts = kind ? findParts({ ...kind, found: (kind.found ?? []).filter(({ isFallback }) => !isFallback) }, place) : [];
  const here = parts.filter((part) => part.path === path && part.range.start === range.start);
  const named = parts.filter(({ name }) => name === given[0]?.shown);
  return ([here, named].find(({ length }) => length > 0) ?? parts).map((part) => part.kind.id);
}

/** Returns a line on the quorum size, if the call starts a known number of voters. */
function quorumSizeLines(file: FileFacts, call: Call): readonly string[] {
  const members = argumentOf(call, 'members');
  const count = members && votingMemberCountOf(file, members);
  if (!count) return [];
  const tolerated = toleratedFailures(count);
  return [`**${count} members:** a majority is ${majority(count)}, so ${tolerated === 0 ? 'none' : tolerated} can fail.`];
}

/** Returns the hover for a child spec such as `{Horde.Registry, options}`, if `offset` is on its module. */
function childSpecLessonAt(place: HoverContext, tuple: Tuple, offset: number): Lesson | undefined {
  const [module, options] = tuple.items;
  if (module?.kind !== 'alias' || !options || tuple.items.length !== 2 || module.range.end < offset) return undefined;
  const primitive = hoverAt(place, `${module.name}.child_spec`, module.range, [options]);
  return primitive && lesson(`\`${module.name}\``, module.range, primitive);
}

/** Returns the hover for a process name such as `{:global, term}` or `{:via, Horde.Registry, term}`, unless `offset` is inside `term`. */
function processNameLessonAt(place: HoverContext, tuple: Tuple, offset: number): Lesson | undefined {
  const { file } = place;
  const name = clusterNameOf(file, tuple);
  if (!name || name.at !== tuple || name.term.range.start < offset || !isUsedAsProcessName(file, tuple)) return undefined;
  const primitive = hoverAt(place, registerFunctions.find((full) => splitName(full).module === name.registry) ?? '', tuple.range);
  return primitive && lesson(`A name registered in \`${name.registry}\``, tuple.range, primitive);
}

/**
 * Whether the tuple is used as a process name. `{:via, …}` always is. `{:global, name}` counts only as a `name:` option or a call's target.
 */
function isUsedAsProcessName(file: FileFacts, tuple: Tuple): boolean {
  if (tuple.items.length === 3) return true;
  const parent = parentOf(file, tuple);
  if (parent?.kind === 'pair') return parent.key.kind === 'atom' && parent.key.value === 'name';
  return (
    parent?.kind === 'call' &&
    parent.args[0] === tuple &&
    /^(?:GenServer|Agent|Supervisor|:gen_server|:gen_statem)$/.test(parent.module ?? '')
  );
}
