/** Finds the expressions that are stored inside a value, through constructors and variables. */

import type { FileFacts } from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import { branchEndsOf, definitionOf } from './data-flow';
import { type Flow, traceBack } from './flow/backward';
import { everything } from './flow/parts';

const constructorFunctions =
  /^(?:(?:Map|Keyword)\.(?:put|put_new|new|merge)|Kernel\.(?:struct!?|inspect|to_string)|Integer\.to_string|Enum\.concat|:erlang\.term_to_binary)$/;

const isContainerOrBranch = (e: Expr): boolean =>
  e.kind === 'call'
    ? constructorFunctions.test(calledName(e)) || hasAnyEffect(e, 'encodes')
    : isOneOf(e.kind, 'tuple', 'list', 'pair', 'map', 'string') || !!branchEndsOf(e);

/** Stops at each expression that is not a container, and yields its definition, so that uses of one variable can be deduplicated. */
const contentsFlow: Flow<Expr> = {
  from(file, e) {
    const made = e.kind === 'variable' ? definitionOf(file, e) : e;
    return !isContainerOrBranch(made) && made;
  },
  through: (file, e) => (e.kind === 'variable' ? [[definitionOf(file, e), [everything]]] : undefined),
};

/** The expressions that end up inside the value of `e`: elements of its tuples, lists and maps, wherever they are put together in the function. */
export const containedIn = (file: FileFacts, e: Expr): readonly Expr[] => [
  ...new Map(traceBack(file, contentsFlow, [[e, [everything]]]).sources.map(({ found, at }) => [found, at.e])).values(),
];
