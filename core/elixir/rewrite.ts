/** Copies the IR with some expressions replaced. Ranges still refer to the original source. */

import { factsOf } from './extract';
import { addToGroup, type CodeUnit, type FileFacts, type FunctionClause, type FunctionDef, type ModuleDef } from './facts';
import type { Call, Capture, Expr, Receive } from './ir';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** Registers a new expression and assigns its id. Its children must be registered first. */
export type EmitExpr = <E extends Expr>(e: E) => E;

/** The fields that hold expressions, in the order of evaluation. */
const childFields: Partial<Record<Expr['kind'], readonly string[]>> = {
  string: ['parts'],
  charlist: ['parts'],
  sigil: ['parts'],
  'attribute-write': ['value'],
  tuple: ['items'],
  bitstring: ['items'],
  list: ['items', 'tail'],
  pair: ['key', 'value'],
  map: ['struct', 'base', 'pairs'],
  binary: ['left', 'right'],
  unary: ['operand'],
  field: ['subject'],
  access: ['subject', 'key'],
  call: ['receiver', 'args', 'blocks'],
  capture: ['receiver'],
  apply: ['fun', 'args'],
  match: ['value', 'pattern'],
  block: ['body'],
  clause: ['patterns', 'guard', 'body'],
  fn: ['clauses'],
  cond: ['clauses'],
  case: ['subject', 'clauses'],
  if: ['condition', 'consequent', 'alternative'],
  arrow: ['value', 'pattern', 'guard'],
  with: ['steps', 'body', 'otherwise'],
  receive: ['clauses'],
  try: ['body', 'rescue', 'catch', 'otherwise', 'after'],
  for: ['steps', 'options', 'clauses', 'body'],
  unknown: ['children'],
};

/** Returns a copy of `e` with `map` applied to each direct child. */
export function mapChildren<E extends Expr>(e: E, map: (part: Expr) => Expr): E {
  const copy: Record<string, unknown> = { ...(e as object) };
  for (const field of childFields[e.kind] ?? []) {
    const part = copy[field] as Expr | (Expr | string)[] | undefined;
    if (part) copy[field] = Array.isArray(part) ? part.map((each) => (typeof each === 'string' ? each : map(each))) : map(part);
  }
  if (e.kind === 'receive' && e.after) copy.after = { timeout: map(e.after.timeout), body: map(e.after.body) } satisfies Receive['after'];
  return copy as E;
}

/**
 * Copies a file's facts bottom-up. `replace` gets each expression and its copy, and returns either a replacement that it has passed to
 * `emit`, or undefined to keep the copy.
 */
export function rewriteFacts(
  file: FileFacts,
  replace: (written: Expr, copy: Expr, emit: EmitExpr, copyOf: (e: Expr) => Expr) => Expr | undefined,
): FileFacts {
  const exprs: Expr[] = [];
  const [calls, captures] = [new Map<string, Call[]>(), new Map<string, Capture[]>()];
  const emit: EmitExpr = (e) => {
    (e as Mutable<Expr>).id = exprs.push(e) - 1;
    if (e.kind === 'call') addToGroup(calls, `${e.module ?? '?'}.${e.name}`, e);
    else if (e.kind === 'capture') addToGroup(captures, `${e.module ?? '?'}.${e.name}`, e);
    return e;
  };
  const copies: Expr[] = [];
  const copyOf = <E extends Expr>(e: E): E => copies[e.id] as E;
  const firstIds = new Int32Array(file.byId.length + 1);
  for (const e of file.byId) {
    const copy = mapChildren(e, copyOf);
    copies.push(replace(e, copy, emit, copyOf) ?? emit(copy));
    firstIds[e.id + 1] = exprs.length;
  }

  const idsOf = ({ ids }: CodeUnit) => ({ start: firstIds[ids.start] ?? 0, end: firstIds[ids.end] ?? 0 });
  const mapped = <Key, From, To>(all: ReadonlyMap<Key, From>, map: (value: From) => To) =>
    new Map([...all].map(([key, value]) => [key, map(value)]));
  const defs = new Map<FunctionDef, Mutable<FunctionDef>>();
  const modules = file.modules.map((written): ModuleDef => {
    const module = {
      ...written,
      ids: idsOf(written),
      uses: written.uses.map((use) => (use.options ? { ...use, options: copyOf(use.options) } : use)),
      attributes: mapped(written.attributes, (writes) => writes.map(copyOf)),
      body: written.body.map(copyOf),
      ...(written.struct && { struct: mapped(written.struct, (value) => value && copyOf(value)) }),
    };
    module.functions = written.functions.map(
      (def) => defs.set(def, { ...def, module, defaults: mapped(def.defaults, copyOf) }).get(def) as FunctionDef,
    );
    return module;
  });
  const clauses = new Map<FunctionClause, FunctionClause>();
  const owners = new Map<number, FunctionClause>();
  for (const [id, owner] of file.owners) {
    const { def, clause, defaults } = owner;
    if (!clauses.has(owner)) {
      const moved = { def: defs.get(def) as FunctionDef, ids: idsOf(owner), clause: copyOf(clause), defaults: mapped(defaults, copyOf) };
      clauses.set(owner, { ...owner, ...moved });
    }
    owners.set((copies[id] as Expr).id, clauses.get(owner) as FunctionClause);
  }
  for (const def of defs.values()) def.clauses = def.clauses.map((clause) => clauses.get(clause) as FunctionClause);
  const { path, text, comments, declarations, broken, errorAt, tooDeepAt } = file;
  return factsOf(path, text, {
    modules,
    script: copyOf(file.script),
    comments,
    declarations,
    calls,
    captures,
    exprs,
    owners,
    broken,
    errorAt,
    tooDeepAt,
  });
}
