/** Handles `alias`, `require`, `import` and `use`. They update the scope and yield no expression. */

import { knownBehaviours } from '../../libraries/functions';
import type { Range } from '../../text/positions';
import { isAtom } from '../ir';
import type { SyntaxNode } from '../node';
import { addAlias, addImport, type Scope, type UseExpansion } from '../scope';
import type { IrBuilder, MutableModule } from './ir-builder';
import { moduleName } from './names';

export function applyDirective(ir: IrBuilder, keyword: string, argsNode: SyntaxNode, range: Range, scope: Scope): undefined {
  ir.addDeclaration(keyword, argsNode, range, scope);
  if (keyword === 'use') return applyUseDirective(ir, argsNode, range, scope);
  return keyword === 'import' ? applyImportDirective(ir, argsNode, scope) : applyAliasDirective(ir, argsNode, scope, keyword === 'require');
}

function applyAliasDirective(ir: IrBuilder, argsNode: SyntaxNode, scope: Scope, onlyWithAs: boolean): undefined {
  const [target, options] = argsNode.kids;
  if (!target) return undefined;
  if (target.kind === 'dot') {
    const [left, right] = target.kids;
    if (left && right?.kind === 'tuple') {
      const base = moduleName(ir.value(left, scope));
      if (base === undefined || onlyWithAs) return undefined;
      for (const member of right.kids) if (member.kind === 'alias') addAlias(scope, `${base}.${ir.source(member)}`);
      return undefined;
    }
  }
  const full = moduleName(ir.value(target, scope));
  if (full === undefined) return undefined;
  const as = options?.kind === 'keywords' ? options.kids.find((p) => ir.source(p).startsWith('as:')) : undefined;
  const short = as ? as.kids[1] : undefined;
  if (short) addAlias(scope, full, ir.source(short));
  else if (!onlyWithAs && !full.startsWith(':')) addAlias(scope, full);
  return undefined;
}

function applyImportDirective(ir: IrBuilder, argsNode: SyntaxNode, scope: Scope): undefined {
  const [target, options] = argsNode.kids;
  const module = target ? moduleName(ir.value(target, scope)) : undefined;
  if (module === undefined) return undefined;
  const only = options?.kind === 'keywords' ? options.kids.find((p) => ir.source(p).startsWith('only:')) : undefined;
  const listed = only ? ir.value(only.kids[1] ?? only, scope) : undefined;
  if (listed?.kind === 'list') {
    const names = listed.items.flatMap((p) =>
      p.kind === 'pair' && p.key.kind === 'atom' && p.value.kind === 'integer' ? [`${p.key.value}/${p.value.value}`] : [],
    );
    addImport(scope, module, new Set(names));
    ir.module?.imports.push({ module, only: names });
  } else {
    addImport(scope, module);
    ir.module?.imports.push({ module });
  }
  return undefined;
}

function applyUseDirective(ir: IrBuilder, argsNode: SyntaxNode, range: Range, scope: Scope): undefined {
  const [target, options] = argsNode.kids;
  const module = target ? moduleName(ir.value(target, scope)) : undefined;
  scope.uses.any = true;
  if (module === undefined || !ir.module) return undefined;
  const lowered = options ? ir.value(options, scope) : undefined;
  ir.module.uses.push({ module, range, ...(lowered && { options: lowered }) });
  for (const [behaviour, { usedAs }] of knownBehaviours) {
    if (behaviour === module || (usedAs && isAtom(lowered, usedAs))) ir.module.behaviours.push(behaviour);
  }
  if (module.endsWith('.Schema')) ir.module.schema = true;
  if (ir.expanded >= maxExpandedUses) return undefined;
  const brought = ir.expanding.broughtBy?.(module, lowered?.kind === 'atom' ? lowered.value : undefined);
  if (!brought) return undefined;
  ir.expanded++;
  applyUseExpansion(brought, ir.module, scope);
  return undefined;
}

/** Limits the `use` directives expanded per file, since each may reread the file that defines its macro. */
const maxExpandedUses = 20;

function applyUseExpansion({ aliases, imports, behaviours, functions }: UseExpansion, into: MutableModule, scope: Scope): void {
  scope.aliases = new Map([...scope.aliases, ...aliases]);
  into.imports.push(...imports);
  into.behaviours.push(...behaviours.filter((behaviour) => !into.behaviours.includes(behaviour)));
  into.inherited = [...into.inherited, ...functions];
}
