/** Lowers modules, protocols, structs, and the code outside any module. */

import { knownBehaviours } from '../../libraries/functions';
import type { Range } from '../../text/positions';
import type { Expr } from '../ir';
import type { SyntaxNode } from '../node';
import { addAlias, expandAlias, rootScope, type Scope } from '../scope';
import type { CallSyntax } from './blocks';
import { definitionKeywords, headOf } from './functions';
import { type IrBuilder, type MutableModule, rangeOf } from './ir-builder';
import { moduleName } from './names';

/** A `def` inside one of these blocks does not belong to the enclosing module. */
const opaqueBlocks: ReadonlySet<string> = new Set(['defmodule', 'defprotocol', 'defimpl', 'quote']);

export function lowerDefmodule(ir: IrBuilder, kind: string, call: CallSyntax, argsNode: SyntaxNode, scope: Scope): undefined {
  const { node, doNode } = call;
  const nameNode = argsNode.kids[0];
  if (!nameNode) return undefined;
  const written = nameNode.kind === 'alias' ? ir.source(nameNode) : moduleName(ir.value(nameNode, scope));
  if (written === undefined) return undefined;
  const names = moduleFullNames(ir, kind, written, nameNode, argsNode, scope);
  if (kind !== 'defimpl' && nameNode.kind === 'alias' && scope.module && !written.startsWith('Elixir.')) {
    const first = written.split('.')[0] as string;
    addAlias(scope, `${scope.module}.${first}`, first);
  }
  const body = doNode ? doNode.kids : [];
  for (const name of names) {
    lowerModuleBody(ir, name, node, rangeOf(nameNode), body, {
      ...rootScope(),
      module: name,
      aliases: scope.aliases,
      imports: scope.imports,
    });
  }
  return undefined;
}

/** Lowers the top level of a file. If it has a bare `def`, as a documentation snippet may, it is treated as a module with an empty name. */
export function lowerScript(ir: IrBuilder, root: SyntaxNode): Expr {
  const scope = rootScope();
  const fragment = new Map<string, Set<number>>();
  collectLocals(ir, root.kids, fragment);
  if (fragment.size === 0) return ir.block(root.kids, rangeOf(root), scope);
  const range = rangeOf(root);
  const body = lowerModuleBody(ir, '', root, { start: range.start, end: range.start }, root.kids, { ...scope, module: '' });
  return ir.add({ kind: 'block', body, range, id: ir.exprs.length });
}

/** Lowers `quote` to an opaque node. Its contents are lowered, as a module body, only if it belongs to the `use` being expanded. */
export function lowerQuote(ir: IrBuilder, { node, range, doNode }: CallSyntax, scope: Scope): Expr {
  const { quotes, user } = ir.expanding;
  if (doNode && user !== undefined && quotes?.has(range.start))
    lowerModuleBody(ir, user, node, range, doNode.kids, { ...rootScope(), module: user, quotedIn: scope.module, aliases: scope.aliases });
  return ir.add({ kind: 'quote', range, id: ir.exprs.length });
}

function lowerModuleBody(
  ir: IrBuilder,
  name: string,
  node: SyntaxNode,
  nameRange: Range,
  statements: readonly SyntaxNode[],
  scope: Scope,
): readonly Expr[] {
  const locals = new Map<string, Set<number>>();
  collectLocals(ir, statements, locals);
  const start = ir.exprs.length;
  const own: MutableModule = {
    ids: { start, end: start },
    name,
    range: rangeOf(node),
    nameRange,
    uses: [],
    behaviours: [],
    attributes: new Map(),
    functions: [],
    schema: false,
    imports: [],
    aliases: [],
    inherited: [],
    body: [],
  };
  ir.modules.push(own);
  const { module, functions } = ir;
  ir.module = own;
  ir.functions = new Map();
  const inside: Scope = { ...scope, locals };
  for (const statement of statements) {
    const expr = ir.expr(statement, inside);
    if (expr) own.body.push(expr);
  }
  own.ids = { start, end: ir.exprs.length };
  own.aliases = [...inside.aliases].filter(([short, full]) => scope.aliases.get(short) !== full);
  markCallbacks(own);
  ir.module = module;
  ir.functions = functions;
  return own.body;
}

/** Returns the full names of the defined modules. `defimpl P, for: [A, B]` defines one for each type. */
function moduleFullNames(
  ir: IrBuilder,
  kind: string,
  written: string,
  nameNode: SyntaxNode,
  argsNode: SyntaxNode,
  scope: Scope,
): readonly string[] {
  if (kind === 'defimpl') {
    const options = argsNode.kids.find((n) => n.kind === 'keywords');
    const forPair = options?.kids.find((p) => ir.source(p).startsWith('for:'));
    const target = forPair?.kids[1] ? ir.value(forPair.kids[1], scope) : undefined;
    const types = target?.kind === 'list' ? target.items.map(moduleName) : [target ? moduleName(target) : scope.module];
    return types.map((type) => `${expandAlias(scope, written)}.${type ?? 'Any'}`);
  }
  if (nameNode.kind !== 'alias' || written.startsWith('Elixir.')) return [written.replace(/^Elixir\./, '')];
  return [scope.module ? `${scope.module}.${written}` : expandAlias(scope, written)];
}

/** Adds the names and arities of a module's functions to `locals`, including those inside the `do` section of an `if` or other macro. */
function collectLocals(ir: IrBuilder, nodes: readonly SyntaxNode[], locals: Map<string, Set<number>>): void {
  const pending: SyntaxNode[] = [...nodes];
  for (let node = pending.pop(); node; node = pending.pop()) {
    if (node.kind !== 'call') continue;
    const [target] = node.kids;
    if (target?.kind !== 'identifier') continue;
    const keyword = ir.source(target);
    const args = node.kids.find((n) => n.kind === 'arguments');
    if (definitionKeywords.has(keyword) && args) {
      const head = headOf(ir, args);
      if (!head) continue;
      const arities = locals.get(head.name) ?? new Set<number>();
      for (let n = head.params.length - head.defaults; n <= head.params.length; n++) arities.add(n);
      locals.set(head.name, arities);
    } else if (!opaqueBlocks.has(keyword)) {
      for (const kid of node.kids.find((n) => n.kind === 'do_block')?.kids ?? []) pending.push(kid);
    }
  }
}

function markCallbacks(own: MutableModule): void {
  for (const behaviour of own.behaviours) {
    const callbacks = knownBehaviours.get(behaviour)?.callbacks.split(' ');
    for (const def of own.functions.filter(({ kind }) => kind === 'def')) {
      for (let arity = def.minArity; arity <= def.arity; arity++) {
        if (callbacks?.includes(`${def.name}/${arity}`)) def.callback ??= `${behaviour}.${def.name}/${arity}`;
      }
    }
  }
}

export function lowerDefstruct(ir: IrBuilder, argsNode: SyntaxNode, scope: Scope, into: MutableModule): undefined {
  const fields = new Map<string, Expr | undefined>();
  const argument = argsNode.kids[0];
  const lowered = argument ? ir.value(argument, scope) : undefined;
  const listed = lowered?.kind === 'attribute' ? into.attributes.get(lowered.name)?.at(-1) : lowered;
  for (const item of listed?.kind === 'list' ? listed.items : []) {
    if (item.kind === 'atom') fields.set(item.value, undefined);
    else if (item.kind === 'pair' && item.key.kind === 'atom') fields.set(item.key.value, item.value);
  }
  into.struct = fields;
  return undefined;
}
