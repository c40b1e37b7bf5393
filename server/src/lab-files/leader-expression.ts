/** An Elixir expression that is true only on the leader, made of a public function of the user's. */
import type { Code } from '../../../core/analysis/summaries/project-code';
import { callsIn, type FileFacts, type FunctionDef, type ModuleDef } from '../../../core/elixir/facts';
import type { Expr } from '../../../core/elixir/ir';
import type { Range } from '../../../core/text/positions';
import { isAlias } from './placeholders';

const role = '(?:the_|current_|cluster_)?(?:leader|master|primary|coordinator|leading|in_charge)(?:_node)?';
/** `leader?`, `is_leader` and `am_i_master?` ask about this node; `has_leader?` and `leader_alive?` do not. */
const asksForRole = new RegExp(`^(?:(?:is|am|am_i|i_am|node_is|this_node_is)_${role}\\??|${role}\\?)$`);

/** From the module, or else from the only module that calls it and has such a function. `choice` is where it picks the leading node. */
export function leaderTestOf(module: ModuleDef | undefined, code: Code | undefined, choice?: Range): string | undefined {
  if (!module) return undefined;
  const own = predicateOf(module) ?? (choice && returnedChoice(module, choice));
  if (own) return own;
  const words = [module.name.slice(module.name.lastIndexOf('.') + 1), /lead|master|primary|coordinator|in_charge/] as const;
  const callers = code?.gather(words, predicatesIn).filter(({ callees }) => callees.has(module.name)) ?? [];
  return callers.length === 1 ? callers[0]?.test : undefined;
}

const predicatesIn = (file: FileFacts) =>
  file.modules.flatMap((module) => {
    const test = isAlias(module.name) && predicateOf(module);
    return test ? [{ test, callees: new Set(callsIn(file, module).flatMap((call) => call.module ?? [])) }] : [];
  });

const publicFunctions = ({ functions }: ModuleDef): readonly FunctionDef[] =>
  functions.filter(({ kind, callback }) => (kind === 'def' || kind === 'defdelegate') && callback === undefined);

function predicateOf(module: ModuleDef): string | undefined {
  const predicates = publicFunctions(module).filter(({ name }) => asksForRole.test(name));
  const plain = predicates.find(({ minArity }) => minArity === 0);
  if (plain) return `${module.name}.${plain.name}()`;
  const isNode = (pattern: Expr | undefined) => pattern?.kind === 'variable' && /^node(?:_name)?$/.test(pattern.name);
  const ofNode = predicates.find(({ minArity, clauses }) => minArity === 1 && clauses.some(({ clause }) => isNode(clause.patterns[0])));
  return ofNode && `${module.name}.${ofNode.name}(node())`;
}

/** The choice of a node at `range` is the whole result of a public function: that node, or whether this node is it. */
function returnedChoice(module: ModuleDef, range: Range): string | undefined {
  for (const { name, minArity, clauses } of publicFunctions(module)) {
    const [body] = clauses.map(({ clause }) => clause.body);
    const result = body?.kind === 'block' ? body.body.at(-1) : body;
    if (minArity > 0 || clauses.length > 1 || result?.range.start !== range.start || result.range.end !== range.end) continue;
    if (result.kind === 'call') return `${module.name}.${name}() == node()`;
    if (result.kind === 'binary' && /^===?$/.test(result.operator)) return `${module.name}.${name}()`;
  }
  return undefined;
}
