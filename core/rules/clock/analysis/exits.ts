/** Tells a time that is known to leave the VM from one that only may. Both take long to find, so only edits ask. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { patternIds } from '../../../analysis/summaries/field-writes';
import { resultsOf } from '../../../analysis/values/data-flow';
import { callsIn, exprsIn, type FileFacts, fullNameOf, type ModuleDef, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, keywordValue, tupleItems } from '../../../elixir/ir';
import { outputPattern } from '../../../libraries/functions';
import type { NoEditReason } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { sinksIn } from '../../../project/usage/sinks';
import { contains, type Range } from '../../../text/positions';
import { escapingArgumentsOf, gettersOf, isNamedLikeWrite, readingsReturnedBy } from './escapes';
import { exposedReadings, isUsedElsewhere, storesHoldingTime } from './other-uses';
import { isStoredByProject } from './persisted-fields';
import type { TimeCheck } from './time-checks';
import { hasReadingIn, readingsIn, type TimeTrace, traceAll, traceOf } from './time-flow';
import { findSharingOf, holderNodeOf, isOutput, publicFieldIn } from './travels';

type Project = ProjectFacts | undefined;

const meaningless = 'and monotonic time means nothing on another node or after a restart.';

/** Returns where the time is sent, stored or serialised, or comes from outside. It must then stay wall-clock time. */
export function exitOf(file: FileFacts, { expr, time, trace }: TimeCheck, project: Project): NoEditReason | undefined {
  const module = moduleOf(file, expr);
  if (!module) return undefined;
  const holdsTime = (data: readonly Expr[]): boolean => data.length > 0 && hasReadingIn(trace, readingsIn(file, data));
  const sink = sinksIn(file).find(({ data }) => holdsTime(data));
  if (sink) return { message: `The time ${sink.what} here, ${meaningless}`, range: sink.call.range };
  const passesOn = (call: Call): boolean =>
    isOutput(file, call) || isNamedLikeWrite(call) || (project?.code.mayReach(calledName(call), outputPattern, 2) ?? false);
  const output = callsIn(file, module).find((call) => holdsTime(escapingArgumentsOf(file, call)) && passesOn(call));
  if (output) return { message: `This call sends, stores or serialises the time, ${meaningless}`, range: output.range };
  const encoder = encoderOf(file, module, trace);
  if (encoder) return { message: `The struct is serialised with its time, ${meaningless}`, range: encoder.range };
  const shared = findSharingOf(file, expr, trace, project);
  if (shared) return { ...shared, message: `${shared.message.slice(0, -1)}, ${meaningless}` };
  const isExternal = trace.isExternal || traceAll(file, [...trace.fields.values()]).isExternal;
  return isExternal || isStoredByProject(file, expr, [...trace.fields.keys()], project)
    ? { message: `This time comes from a store, a message or another module, ${meaningless}`, range: time.range }
    : undefined;
}

/** Finds a `@derive` of an encoder that includes a field of the time. */
function encoderOf(file: FileFacts, module: ModuleDef, trace: TimeTrace): Expr | undefined {
  const fields = [...trace.fields.keys()].filter((name) => module.struct?.has(name));
  const derived = (module.attributes.get('derive') ?? []).flatMap((e) => (e.kind === 'list' ? e.items : [e]));
  return derived.find((e) => {
    const [protocol = e, options] = tupleItems(e);
    const [only, except] = [keywordValue(options, 'only'), keywordValue(options, 'except')];
    const lists = (list: Expr, name: string): boolean => new RegExp(String.raw`\b${name}\b`).test(textOf(file, list.range));
    const isEncoded = (name: string): boolean => (only?.kind !== 'list' || lists(only, name)) && !(except && lists(except, name));
    return protocol.kind === 'alias' && /Encoder$|Packer$/.test(protocol.name) && fields.some(isEncoded);
  });
}

/** A place where the time reaches code that is not followed. */
export interface Doubt {
  /** A sentence without its full stop. */
  readonly fact: string;
  readonly range: Range;
  readonly path?: string;
  /** Whether that code reads or sets the time itself, rather than only carries it. */
  readonly usesTime?: true;
  /** Whether the time is part of the module's interface there, so that its clock must not change. */
  readonly keepsType?: true;
}

export function doubtsAbout(file: FileFacts, check: TimeCheck, project: Project): readonly Doubt[] {
  const { expr, trace } = check;
  const module = moduleOf(file, expr);
  if (!module) return [];
  const at = (fact: string, place: { readonly range: Range } | undefined): readonly Doubt[] =>
    place ? [{ fact, range: place.range }] : [];
  const field = publicFieldIn(file, module, trace);
  const passed = exprsIn(file, module).filter(
    (e) => !patternIds(file).has(e.id) && hasReadingIn(trace, readingsIn(file, escapingArgumentsOf(file, e))),
  );
  const getters = gettersOf(module, file).filter((getter) => hasReadingIn(trace, readingsReturnedBy(getter, file)));
  const bare = module.functions
    .flatMap(({ kind, clauses }) => (kind === 'def' ? clauses : []))
    .filter((each) => !getters.includes(each) && hasReadingIn(trace, exposedReadings(module, file)))
    .flatMap(({ clause }) => resultsOf(clause.body))
    .filter((result) => hasReadingIn(trace, traceOf(file, tupleItems(result)[1] ?? result).readings));
  return [
    ...at('Callers hold the time in this struct', field && (structFieldsOf(file, module) ?? field)).map(
      (doubt): Doubt => ({ ...doubt, keepsType: true }),
    ),
    ...at('The holder is a node, so other nodes may see the lease', holderNodeOf(file, check)),
    ...passed.flatMap((e) => at('This passes the time to other code', e)),
    ...getters.flatMap(({ clause }) =>
      at(
        'This returns the time to its callers',
        resultsOf(clause.body).find((e) => hasReadingIn(trace, readingsIn(file, [e]))) ?? clause.body,
      ),
    ),
    ...bare.map(
      ({ range }): Doubt => ({
        fact: 'This returns the time, and its callers may take it for a date',
        range,
        usesTime: true,
        keepsType: true,
      }),
    ),
    ...(isUsedElsewhere(file, module, trace, project) ? usesElsewhere(file, module, check, project) : []),
  ];
}

/** The list of fields after `defstruct`. */
export const structFieldsOf = (file: FileFacts, module: ModuleDef): Expr | undefined =>
  file.exprs.find(
    (e) =>
      e.kind === 'list' &&
      contains(module.range, e.range) &&
      moduleOf(file, e) === module &&
      /\bdefstruct[\s(]*$/.test(file.text.slice(Math.max(0, e.range.start - 40), e.range.start)),
  );

function usesElsewhere(file: FileFacts, module: ModuleDef, { expr, trace }: TimeCheck, project: Project): readonly Doubt[] {
  const code = project?.code;
  const isElsewhere = ({ path, range }: { readonly path: string; readonly range: Range }): boolean =>
    path !== file.path || !contains(module.range, range);
  const calls = [...trace.publicFunctions].flatMap((def) => code?.callsTo(fullNameOf(def)) ?? []);
  const mentions = [...trace.fields.keys()].flatMap((field) => {
    const named = [...(code?.gather([lastPart(module.name), field], fieldMentionsIn) ?? []), ...fieldMentionsIn(file)];
    const found = named.filter((each) => each.name === field && isElsewhere(each));
    return found.length > 0 ? found : (code?.gather([field], fieldMentionsIn) ?? []).filter(({ name }) => name === field);
  });
  const places = [...calls, ...mentions].filter(isElsewhere);
  if (places.length > 0)
    return places.map(({ path, range }) => ({ fact: 'Another module uses the time here', path, range, usesTime: true }));
  const holder =
    storesHoldingTime(file, module, trace).length > 0
      ? 'Other modules read the store of this time'
      : 'A template or another module may use this time';
  return [{ fact: holder, range: expr.range, usesTime: true }];
}

const fieldMentionsIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => {
    const isKey = e.kind === 'atom' && ['pair', 'access', 'call'].includes(parentOf(file, e)?.kind ?? '');
    const name = e.kind === 'field' ? e.name : isKey ? e.value : undefined;
    return name === undefined ? [] : { name, path: file.path, range: { start: e.range.start, end: e.range.end } };
  });
