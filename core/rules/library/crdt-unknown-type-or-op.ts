import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { usesOfValue } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, isAtom, keywordValue } from '../../elixir/ir';
import { crdtModules, mapCallbacks, mapOperations } from '../../libraries/delta-crdt';
import { findingsForVersion, unknownNameBasisOf } from '../../lint/coverage';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isDependencyOlderThan } from '../../project/project';
import { startSiteOf, startSitesOfModule, startsIn } from '../../project/sites';
import { isUnknownCrdtCall, isUnknownCrdtType } from './analysis/known-mistakes';
import {
  addTypeSuggestions,
  dropOkSuggestions,
  mapTypeSuggestions,
  modernCallFix,
  mutateSuggestions,
  typeCallSuggestions,
} from './edits/crdt-api';

export default {
  id: 'crdt-unknown-type-or-op',
  summary: 'A CRDT type or operation that `delta_crdt` does not have.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: '`DeltaCrdt` has no call that does the same in this place, so the data needs another layout or other code.',
  triggers: { words: ['DeltaCrdt'] },

  check: (file, context) => findingsForVersion(context.project, 'delta_crdt', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  yield* checkCrdtTypes(file, context);
  for (const calls of file.calls.values()) {
    for (const call of calls) if (isUnknownCrdtCall(file, call, context)) yield unknownCallFinding(file, call, context);
  }
  if (!mayHaveOwnTypes(file, context)) {
    for (const call of callsTo(file, ['DeltaCrdt.mutate/3', 'DeltaCrdt.mutate/4', 'DeltaCrdt.mutate_async/3']))
      yield* checkMutateOperation(file, call, context);
  }
  for (const call of callsTo(file, ['DeltaCrdt.put', 'DeltaCrdt.merge', 'DeltaCrdt.delete', 'DeltaCrdt.drop']))
    yield* checkOkMatch(file, call);
}

function* checkCrdtTypes(file: FileFacts, context: Context): Iterable<Finding> {
  for (const start of startsIn(file).filter(({ module }) => module === 'DeltaCrdt')) {
    const type = keywordValue(start.options, 'crdt') ?? start.args[0];
    if (start.whole.kind === 'tuple' && type?.kind === 'list' && startSiteOf(file, start).isComplete)
      yield {
        range: start.whole.range,
        message: 'Missing `:crdt` option: this `DeltaCrdt` child raises at startup. Pass `crdt: DeltaCrdt.AWLWWMap`.',
        suggestions: () => addTypeSuggestions(type),
      };
    if (type?.kind !== 'alias' || !isUnknownCrdtType(file, context, type.name)) continue;
    yield {
      basis: basisOfType(type.name),
      range: type.range,
      message: `Unknown CRDT type \`${type.name}\`: the replica fails to start. Use the only type, \`DeltaCrdt.AWLWWMap\` (for a counter, one key per replica).`,
      suggestions: () => mapTypeSuggestions(file, type.range),
    };
  }
}

const basisOfType = (name: string) => unknownNameBasisOf(name, crdtModules, /Counter|Set|SWOT|Reg|Map|Flag/.test(name));

/** Whether a replica may use a project-defined CRDT type, which can have its own operations. */
function mayHaveOwnTypes(file: FileFacts, { project }: Context): boolean {
  return startSitesOfModule('DeltaCrdt', { file, project }).some(({ given }) => {
    const type = (given.crdt ?? given[0])?.constants[0];
    return type === undefined || (!crdtModules.has(type) && mayHaveOwnOperations(codeAround(file, project), type));
  });
}

/** False for a wrapper that exports exactly the callbacks of `AWLWWMap`, as the generated type does. */
function mayHaveOwnOperations(code: Code, type: string): boolean {
  const module = code.moduleNamed(type);
  if (!module) return false;
  const exported = code.functionsOf(type).filter(({ isPrivate }) => !isPrivate);
  const isWrapper =
    exported.length === mapCallbacks.size &&
    exported.every(({ name, arity, minArity }) => arity === minArity && mapCallbacks.has(`${name}/${arity}`));
  return !isWrapper || module.uses.length > 0;
}

function unknownCallFinding(file: FileFacts, call: Call, context: Context): Finding {
  const called = `\`${call.module}.${call.name}/${call.args.length}\``;
  const advice =
    call.module === 'DeltaCrdt'
      ? 'Pass the operation’s arguments as a list, or call `DeltaCrdt.put/3`'
      : call.module === 'DeltaCrdt.AWLWWMap'
        ? 'Start a replica with `DeltaCrdt.start_link/2` and call the functions of `DeltaCrdt`'
        : 'Use the only type, `DeltaCrdt.AWLWWMap`, through the functions of `DeltaCrdt`';
  const suggestions = () =>
    call.module === 'DeltaCrdt' ? mutateSuggestionsForVersion(file, call, context) : typeCallSuggestions(file, call);
  const basis = call.module && !crdtModules.has(call.module) && call.module !== 'DeltaCrdt' ? basisOfType(call.module) : 'known-mistake';
  return { basis, range: call.callee, message: `Undefined function ${called}: the call raises. ${advice}.`, suggestions };
}

/** Suggests `put`, `delete` or `drop`, which exist only since `delta_crdt` 0.6. */
const mutateSuggestionsForVersion = (file: FileFacts, call: Call, { project }: Context) =>
  isDependencyOlderThan(project, 'delta_crdt', '0.6.0') ? [] : mutateSuggestions(file, call);

function* checkMutateOperation(file: FileFacts, call: Call, context: Context): Iterable<Finding> {
  const [crdt, op, args] = call.args;
  if (!crdt || op?.kind !== 'atom') return;
  const takes = mapOperations.get(op.value);
  const given = args?.kind === 'list' && !args.tail ? args.items : undefined;
  if (takes === undefined) {
    const clears = op.value === 'clear' && call.name === 'mutate' && call.args.length === 3;
    yield {
      basis: unknownNameBasisOf(
        op.value,
        mapOperations.keys(),
        /^(?:(?:inc|dec)(?:r|rement)?|put|set|insert|write|update|delete|clear|reset)$/.test(op.value),
      ),
      range: op.range,
      message: `Unsupported operation \`:${op.value}\`: it crashes the \`DeltaCrdt.AWLWWMap\` replica. ${clears ? 'Remove all keys with `DeltaCrdt.drop/2`.' : 'Use `:add` or `:remove`.'}`,
      suggestions: () => mutateSuggestionsForVersion(file, call, context),
    };
  } else if (given && given.length !== takes) {
    yield {
      range: op.range,
      message: `Wrong number of arguments: \`:${op.value}\` takes ${takes === 1 ? 'a key' : 'a key and a value'}, and with ${given.length} ${given.length === 1 ? 'argument' : 'arguments'} the replica crashes. Call \`DeltaCrdt.${takes === 1 ? 'delete/2' : 'put/3'}\`.`,
      suggestions: () => mutateSuggestionsForVersion(file, call, context),
    };
  } else if (given && call.name === 'mutate' && !isDependencyOlderThan(context.project, 'delta_crdt', '0.6.0')) {
    const newer = takes === 1 ? 'delete' : 'put';
    const fix = modernCallFix(file, call, newer, [crdt, ...given, ...call.args.slice(3)]);
    yield {
      range: op.range,
      severity: 'info',
      strict: true,
      message: `\`DeltaCrdt.mutate\` is deprecated. Call \`DeltaCrdt.${newer}\`.`,
      ...(fix ? { fix } : { suggestions: () => mutateSuggestions(file, call) }),
    };
  }
}

/** Reports a match on `:ok` for a call that returns the CRDT. */
function* checkOkMatch(file: FileFacts, call: Call): Iterable<Finding> {
  for (const use of usesOfValue(file, call)) {
    if (use.kind !== 'matched' || use.patterns.some((p) => p.kind === 'variable')) continue;
    const ok = use.patterns.find((p) => isAtom(p, 'ok'));
    if (ok)
      yield {
        range: ok.range,
        message: `Pattern never matches: \`DeltaCrdt.${call.name}\` returns the CRDT, not \`:ok\`. Remove the match on \`:ok\`.`,
        suggestions: () => dropOkSuggestions(file, call, ok),
      };
  }
}
