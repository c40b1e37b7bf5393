/** Detects callers that `referencesTo` cannot list. This parses other files, so it is used only for building edits. */

import { type FileFacts, type FunctionDef, firstFound, moduleOf, parentOf, textOf } from '../../elixir/facts';
import { type Call, calledName, children, type Expr, isAlias, isAtom } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { statelessImports } from '../../libraries/stateless';
import { routeMacros } from '../../libraries/web-servers';
import { isOneOf } from '../../text/one-of';
import type { Code } from '../summaries/project-code';
import { calledFunction, definitionOf } from '../values/data-flow';
import { acceptsArityOf, type ExprInFile } from './references';

/** Finds code that may call `def` other than by `references`: through a computed module, by its name as a value, or in a macro. With `isCautious`, the name also counts where a library takes it as a key. */
export function hiddenCallerOf(
  code: Code,
  home: FileFacts,
  def: FunctionDef,
  references: readonly Expr[],
  isCautious: boolean,
): ExprInFile | undefined {
  if (code.functionsNamed(`${def.module.name}.${def.name}`).find(({ arity }) => arity === def.arity)?.isPrivate) return undefined;
  // A hook's callers are the views and routes that name its module.
  if (def.name === 'on_mount' && def.arity === 4) return def.clauses[0] && [def.clauses[0].clause, home];
  const naming = code.filesWith([def.name]);
  const reference = findInFiles(
    code,
    naming,
    (file, e) => !references.includes(e) && (isCautious || !isKeyForLibrary(file, e)) && mayReferTo(file, e, def),
  );
  if (reference) return reference;

  // The name, or the module, may also reach an `apply` through variables.
  const isNameLoose = findInFiles(code, naming, (file, e) => isLooseName(file, e, def)) !== undefined;
  const applying = [...code.filesNaming(def.module.name), ...(isNameLoose ? code.filesWith(['apply']) : [])];
  const withApplier = new Set(code.filesWith([applierWords]).map(({ path }) => path));
  return findInFiles(
    code,
    [...new Set([...naming, ...applying])].filter(({ path }) => withApplier.has(path)),
    (file, e) =>
      isApplier(e) &&
      (isCautious || !calledFunction(file, e)) &&
      e.args.slice(0, -2).some((_, at) => {
        const [module, name] = e.args.slice(at).map((arg) => definitionOf(file, arg));
        const mayBeModule = isAlias(module, def.module.name) || (isNameLoose && isComputed(module));
        return mayBeModule && (isComputed(name) || isAtom(name, def.name));
      }),
  );
}

/** Parses the files only until an expression passes the test. A common name is in hundreds of them. */
function findInFiles(
  code: Code,
  files: readonly { readonly path: string }[],
  test: (file: FileFacts, e: Expr) => boolean,
): ExprInFile | undefined {
  return firstFound(files, ({ path }): ExprInFile | undefined => {
    const file = code.factsAt(path);
    const found = file?.exprs.find((e) => test(file, e));
    return file && found && [found, file];
  });
}

function mayReferTo(file: FileFacts, e: Expr, def: FunctionDef): boolean {
  countSteps();
  if (e.kind === 'quote')
    return (
      textOf(file, e.range)
        .match(/(?<!defp? )\b\w+[?!]?(?=[(/])/g)
        ?.includes(def.name) ?? false
    );
  if (e.kind === 'call' || e.kind === 'capture') {
    const module = e.name === def.name && !e.module && e.receiver && acceptsArityOf(def, e) ? definitionOf(file, e.receiver) : undefined;
    return isAlias(module, def.module.name) || isComputed(module);
  }
  if (!isLooseName(file, e, def)) return false;
  if (isPlugOfOtherModule(file, e, def)) return true;
  const [module, args] = neighboursOf(file, e);
  return isAlias(module, def.module.name) || (isComputed(module) && args?.kind === 'list');
}

/** Whether `e` is the name of a template, an assign or a field, as in `render(conn, :show, post: post)`. */
function isKeyForLibrary(file: FileFacts, e: Expr): boolean {
  const call = e.kind === 'atom' ? parentOf(file, e) : undefined;
  return call?.kind === 'call' && statelessImports.has(call.name) && !calledFunction(file, call);
}

/** Whether `e` names an imported function as a plug. */
function isPlugOfOtherModule(file: FileFacts, e: Expr, def: FunctionDef): boolean {
  const parent = parentOf(file, e);
  const given = parent?.kind === 'list' || (parent?.kind === 'binary' && parent.operator === 'when') ? parent : e;
  const call = parentOf(file, given);
  const isPlug = call?.kind === 'call' && isOneOf(call.name, 'plug', 'pipe_through') && call.args[0] === given;
  return isPlug && def.arity === 2 && moduleOf(file, e)?.name !== def.module.name;
}

/** Whether `e` is the function's name as a value that belongs to no other module. A route runs nothing but plugs before its action. */
function isLooseName(file: FileFacts, e: Expr, def: FunctionDef): boolean {
  const parent = isAtom(e, def.name) ? parentOf(file, e) : undefined;
  if (!parent || (parent.kind === 'pair' && parent.key === e)) return false;
  if (parent.kind === 'call' && parent.local && routeMacros.includes(parent.name)) return false;
  const [module] = neighboursOf(file, e);
  return module?.kind !== 'alias' || module.name === def.module.name;
}

/** The values before and after `e` in a call, tuple, list or map: the module and the arguments, if `e` is a function's name. */
function neighboursOf(file: FileFacts, e: Expr): readonly (Expr | undefined)[] {
  const parent = parentOf(file, e);
  const holder = parent?.kind === 'pair' ? parentOf(file, parent) : parent;
  const values = (holder ? children(holder) : []).map((part) => (part.kind === 'pair' ? part.value : part));
  const at = values.indexOf(e);
  return [values[at - 1], values[at + 1]].map((value) => value && definitionOf(file, value));
}

const isComputed = (e: Expr | undefined): boolean =>
  e !== undefined && !isOneOf(e.kind, 'alias', 'atom', 'integer', 'float', 'string', 'list', 'tuple', 'map', 'fn', 'capture');

/** A file with a call for which `isApplier` holds has one of these words. */
const applierWords = /apply|spawn|Task|rpc|capture/;

/** Whether `e` calls a function that can take `module, function, arguments`. */
const isApplier = (e: Expr): e is Call =>
  e.kind === 'call' && /\.(?:apply|spawn)\w*$|^(?:Task|:e?rpc)\.|^Function\.capture$/.test(calledName(e));
