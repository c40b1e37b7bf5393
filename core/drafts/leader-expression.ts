/**
 * Builds an Elixir expression that tests whether a node is the leader. Guesses it from the names and return values of the project's public
 * functions.
 */
import type { Code } from '../analysis/summaries/project-code';
import { callsIn, type FileFacts, type FunctionDef, type ModuleDef } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import type { Range } from '../text/positions';
import { isAlias } from './placeholders';

const leaderWordPattern = '(?:the_|current_|cluster_)?(?:leader|master|primary|coordinator|leading|in_charge)(?:_node)?';
/** Matches names that ask whether this node leads: `leader?`, `is_leader`, `am_i_master?`, but not `has_leader?` or `leader_alive?`. */
const leaderPredicatePattern = new RegExp(
  `^(?:(?:is|am|am_i|i_am|node_is|this_node_is)_${leaderWordPattern}\\??|${leaderWordPattern}\\?)$`,
);

/**
 * Looks for a leader predicate in `module`, or else in the one calling module that has one. `choice` is the range of the expression that
 * picks the leader node.
 */
export function leaderTestOf(module: ModuleDef | undefined, code: Code | undefined, choice?: Range): string | undefined {
  if (!module) return undefined;
  const own = leaderPredicateCallOf(module) ?? (choice && leaderTestFromReturnValue(module, choice));
  if (own) return own;
  const words = [module.name.slice(module.name.lastIndexOf('.') + 1), /lead|master|primary|coordinator|in_charge/] as const;
  const callers = code?.gather(words, leaderPredicatesIn).filter(({ callees }) => callees.has(module.name)) ?? [];
  return callers.length === 1 ? callers[0]?.test : undefined;
}

const leaderPredicatesIn = (file: FileFacts) =>
  file.modules.flatMap((module) => {
    const test = isAlias(module.name) && leaderPredicateCallOf(module);
    return test ? [{ test, callees: new Set(callsIn(file, module).flatMap((call) => call.module ?? [])) }] : [];
  });

const publicFunctions = ({ functions }: ModuleDef): readonly FunctionDef[] =>
  functions.filter(({ kind, callback }) => (kind === 'def' || kind === 'defdelegate') && callback === undefined);

function leaderPredicateCallOf(module: ModuleDef): string | undefined {
  const predicates = publicFunctions(module).filter(({ name }) => leaderPredicatePattern.test(name));
  const plain = predicates.find(({ minArity }) => minArity === 0);
  if (plain) return `${module.name}.${plain.name}()`;
  const isNode = (pattern: Expr | undefined) => pattern?.kind === 'variable' && /^node(?:_name)?$/.test(pattern.name);
  const ofNode = predicates.find(({ minArity, clauses }) => minArity === 1 && clauses.some(({ clause }) => isNode(clause.patterns[0])));
  return ofNode && `${module.name}.${ofNode.name}(node())`;
}

/**
 * Builds the leader test from a public function that returns exactly the expression at `range`, which is either the leader node or a
 * comparison with it.
 */
function leaderTestFromReturnValue(module: ModuleDef, range: Range): string | undefined {
  for (const { name, minArity, clauses } of publicFunctions(module)) {
    const [body] = clauses.map(({ clause }) => clause.body);
    const result = body?.kind === 'block' ? body.body.at(-1) : body;
    if (minArity > 0 || clauses.length > 1 || result?.range.start !== range.start || result.range.end !== range.end) continue;
    if (result.kind === 'call') return `${module.name}.${name}() == node()`;
    if (result.kind === 'binary' && /^===?$/.test(result.operator)) return `${module.name}.${name}()`;
  }
  return undefined;
}
