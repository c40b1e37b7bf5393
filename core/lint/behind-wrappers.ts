/** Runs a rule on the operations of a file, and puts each finding into the function that makes the mistake. */

import { callersOfFunction, placeOf } from '../analysis/calls/call-graph';
import { type Expansion, operationsIn } from '../analysis/solver/operations';
import { codeAround } from '../analysis/summaries/project-code';
import { onlyForwards, type Wrapper, wrapperOf } from '../analysis/summaries/wrappers';
import { type FileFacts, type FunctionDef, fullNameOf, functionClauseOf, functionsIn, onceFor } from '../elixir/facts';
import type { Call } from '../elixir/ir';
import { apart, OutOfSteps } from '../elixir/step-budget';
import { splitName } from '../libraries/functions';
import { contains, overlaps, type Place, type Range } from '../text/positions';
import { namesTrigger } from './prefilter';
import type { Context, Finding, Related, Rule, Severity, SuggestedEdit } from './rule';

/** A wrapper with more callers than this is judged alone. */
const maxCallers = 8;

const lightestFirst: readonly Severity[] = ['hint', 'info', 'warning', 'error'];

/** The findings of each rule in a file. Its operations are worked out once, for all rules. */
export function checkerOf(
  written: FileFacts,
  { project }: Context,
  expandFor?: ReadonlySet<string>,
): (rule: Rule, context: Context) => Iterable<Finding> {
  const code = codeAround(written, project);
  const operationsOf = onceFor((file: FileFacts) => operationsIn(file, project?.code));
  const fileAt = (path: string | undefined) => (path === written.path ? written : path === undefined ? undefined : code.factsAt(path));
  const summaryOf = (name: string, arity: number) => code.functionsNamed(name).find((fn) => fn.arity === arity);

  const sourcesOf = (file: FileFacts, range: Range): readonly Range[] => [
    range,
    ...operationsOf(file).substitutions.flatMap(({ at, from }) => (overlaps(at, range) ? from : [])),
  ];

  const pathOf = ({ path, operation }: Expansion): readonly Related[] =>
    path.flatMap(({ name, parameters: { length: arity } }, at) => {
      const called = (path[at + 1]?.name ?? operation).replace(/^(?:Kernel)?\./, '');
      const fn = summaryOf(name, arity);
      const message = `\`${splitName(name).name}/${arity}\` calls \`${called}\`.`;
      return fn ? { message, range: fn.places.name, ...(fn.path !== written.path && { path: fn.path }) } : [];
    });

  return function* (rule, context) {
    if (rule.last || rule.readsSummaries) return yield* rule.check(written, context);
    const findingsIn = onceFor((file: FileFacts) => [...rule.check(operationsOf(file).file(), context)]);
    /** Where the findings of a file stand, and where the code that runs there is written. */
    const standingIn = (file: FileFacts) => findingsIn(file).flatMap(({ range, silencedBy }) => (silencedBy ? [] : sourcesOf(file, range)));
    const isFoundIn = (file: FileFacts, range: Range) => standingIn(file).some((each) => contains(range, each));

    /** Whether the rule has a finding in the wrapper itself, whoever calls it. */
    function isWrongAlone(wrapper: Wrapper): boolean {
      const fn = summaryOf(wrapper.name, wrapper.parameters.length);
      const home = fileAt(fn?.path);
      const def = home && functionsIn(home).find((each) => fullNameOf(each) === wrapper.name && each.arity === fn?.arity);
      return (
        home !== undefined &&
        def?.clauses.some(({ clause }) => findingsIn(home).some((each) => !each.silencedBy && contains(clause.range, each.range))) === true
      );
    }

    /** A wrapper that only forwards makes no mistake of its own: this returns its first call, if the finding holds at none of them. */
    function clearingCall(home: FileFacts, def: FunctionDef | undefined, hops = 2): Place | undefined {
      const fn = def && onlyForwards(wrapperOf(def, home)) ? summaryOf(fullNameOf(def), def.arity) : undefined;
      const calls = fn ? callersOfFunction(code, fn).map(placeOf) : [];
      const isCleared = ({ path, range: callee }: Place): boolean => {
        const file = fileAt(path);
        const expansion = file && operationsOf(file).expansions.find(({ call }) => call.callee.start === callee.start);
        const caller = file && expansion && functionClauseOf(file, expansion.call);
        if (!file || !caller) return false;
        return !isFoundIn(file, caller.clause.range) || (hops > 0 && clearingCall(file, caller.def, hops - 1) !== undefined);
      };
      return calls.length <= maxCallers && calls.every(isCleared) ? calls[0] : undefined;
    }

    function cleared(finding: Finding): Finding {
      // A finding about a whole thing stands at one of its places, so the callers would not repeat it.
      if (finding.silencedBy || finding.about !== undefined) return finding;
      const def = functionsIn(written).find(({ clauses }) => clauses.some(({ clause }) => contains(clause.range, finding.range)));
      const call = clearingCall(written, def);
      return call
        ? { ...finding, silencedBy: { ...call, message: 'Each caller of this function avoids the problem, as this one does.' } }
        : finding;
    }

    /** Where the text alone shows a finding, that one is reported, since its edits fit the text. The operations may make it graver. */
    function* placed(inText: readonly Finding[]): Iterable<Finding> {
      const hasFinding = inText.some(({ silencedBy }) => !silencedBy);
      if (!hasFinding && expandFor?.has(rule.id) === false) return yield* inText;
      const { changedText, expansions, substitutions, opaque } = operationsOf(written);
      const isConcerned = changedText !== '' && (hasFinding || namesTrigger(rule, changedText));
      if (!isConcerned) return yield* inText;
      const found = findingsIn(written);
      const isAt = (call: Call, range: Range) => overlaps(call.callee, range) || contains(call.range, range);
      const callsAt = (range: Range) => expansions.filter(({ call }) => isAt(call, range));
      // The operations clear a finding only if it relies neither on the name of a wrapper nor on what a wrapper does besides forwarding.
      const holding = [
        ...standingIn(written),
        ...expansions.map(({ call, path }) =>
          path.every(onlyForwards) ? call.callee : (functionClauseOf(written, call)?.clause ?? call).range,
        ),
      ];
      const plain = inText.filter(
        (finding) => !finding.silencedBy && placesOf(finding).some((range) => holding.some((each) => overlaps(each, range))),
      );
      const weightOf = ({ severity = rule.severity, strict }: Finding): number => (strict ? 0 : lightestFirst.indexOf(severity) + 1);
      for (const finding of plain) {
        const graver = found.find(
          (each) =>
            !each.silencedBy &&
            overlaps(each.range, finding.range) &&
            weightOf(each) > weightOf(finding) &&
            expansions.some(({ call }) => contains(each.range, call.callee)),
        );
        yield graver ? { ...finding, message: graver.message, severity: graver.severity ?? rule.severity, strict: false } : finding;
      }
      for (const finding of found) {
        const { range } = finding;
        const isKnown = sourcesOf(written, range).some((each) => plain.some((other) => overlaps(other.range, each)));
        // The copy of the file has no calls of its wrappers left, so what these pass shows only where they were.
        const calls = substitutions.filter(({ from }) => from.some((each) => contains(each, range)));
        const lacksCallers = calls.length > 0 && !calls.some(({ at }) => found.some((other) => overlaps(other.range, at)));
        if (
          isKnown ||
          lacksCallers ||
          callsAt(range).some(({ path }) => path.some((each) => context.rpcWrappers.includes(each.name) || isWrongAlone(each)))
        )
          continue;
        yield inWrittenText(finding, [...new Set(placesOf(finding).flatMap(callsAt))].flatMap(pathOf), opaque);
      }
    }

    const inText: Finding[] = [];
    let findings: readonly Finding[] = inText;
    try {
      for (const finding of rule.check(written, context)) inText.push(finding);
      findings = orElse(inText, () => [...placed(inText)].map(cleared));
    } finally {
      // What a rule said before its budget was spent counts.
      yield* findings;
    }
  };
}

/** The text alone decides where the operations are too complex. */
function orElse(inText: readonly Finding[], work: () => readonly Finding[]): readonly Finding[] {
  try {
    return apart(work);
  } catch (error) {
    if (error instanceof OutOfSteps) return inText;
    throw error;
  }
}

const placesOf = ({ range, related = [] }: Finding): readonly Range[] => [
  range,
  ...related.flatMap((place) => (place.path ? [] : place.range)),
];

/** A finding that only the operations show. It keeps the edits that touch no code which is written elsewhere. */
function inWrittenText(finding: Finding, path: readonly Related[], opaque: readonly Range[]): Finding {
  const { related = [], fix, suggestions, silencedBy, ...rest } = finding;
  const offsets = <Placed extends { readonly range: Range }>({ range: { start, end }, ...all }: Placed) => ({
    ...all,
    range: { start, end },
  });
  const fits = (edits: readonly SuggestedEdit[]): boolean =>
    [finding, ...edits.filter((edit) => !edit.path)].every(({ range }) =>
      opaque.every(({ start, end }) => range.end < start || end < range.start),
    );
  return {
    ...offsets(rest),
    related: [...related.map(offsets), ...path],
    ...(silencedBy && { silencedBy: offsets(silencedBy) }),
    ...(fix && fits(fix.edits) && { fix: { ...fix, edits: fix.edits.map(offsets) } }),
    ...(suggestions && fits([]) && { suggestions: () => suggestions().filter(({ edits }) => fits(edits)) }),
  };
}
