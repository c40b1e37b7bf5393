/** Dispatches the forms that parse as calls but need their own lowering: definitions, directives and control flow. */
import type { Expr } from '../ir';
import type { Scope } from '../scope';
import { type CallSyntax, lowerClauses, notSpecialForm, splitSections } from './blocks';
import { lowerCase, lowerFor, lowerIf, lowerReceive, lowerTry, lowerWith } from './branches';
import { applyDirective } from './directives';
import { definitionKeywords, lowerDefinition } from './functions';
import type { IrBuilder } from './ir-builder';
import { lowerDefmodule, lowerDefstruct, lowerQuote } from './modules';

export function lowerSpecialForm(ir: IrBuilder, name: string, call: CallSyntax, scope: Scope): Expr | undefined | typeof notSpecialForm {
  const { range, argsNode, doNode, piped } = call;
  switch (name) {
    case 'defmodule':
    case 'defprotocol':
    case 'defimpl':
      return argsNode && !piped ? lowerDefmodule(ir, name, call, argsNode, scope) : notSpecialForm;
    case 'alias':
    case 'require':
    case 'import':
    case 'use':
      return argsNode && !piped ? applyDirective(ir, name, argsNode, range, scope) : notSpecialForm;
    case 'defstruct':
      return argsNode && ir.module && !piped ? lowerDefstruct(ir, argsNode, scope, ir.module) : notSpecialForm;
    case 'quote':
      return argsNode || doNode ? lowerQuote(ir, call, scope) : notSpecialForm;
    case 'unquote':
      return scope.quotedIn !== undefined && ir.source(call.node) === 'unquote(__MODULE__)'
        ? ir.add({ kind: 'alias', name: scope.quotedIn, range, id: ir.exprs.length })
        : notSpecialForm;
    case 'case':
      return lowerCase(ir, call, scope);
    case 'cond':
      return doNode
        ? ir.add({ kind: 'cond', clauses: lowerClauses(ir, doNode.kids, scope, true), range, id: ir.exprs.length })
        : notSpecialForm;
    case 'if':
    case 'unless':
      return lowerIf(ir, call, scope, name === 'unless');
    case 'with':
      return argsNode && !piped ? lowerWith(ir, call, scope) : notSpecialForm;
    case 'for':
      return argsNode && !piped ? lowerFor(ir, call, scope) : notSpecialForm;
    case 'receive':
      return doNode ? lowerReceive(ir, range, doNode, scope) : notSpecialForm;
    case 'try': {
      const { blocks } = splitSections(ir, call);
      return blocks.do && !piped ? lowerTry(ir, range, blocks, scope) : notSpecialForm;
    }
    default:
      return definitionKeywords.has(name) && argsNode && ir.module && !piped
        ? lowerDefinition(ir, name, call, argsNode, scope)
        : notSpecialForm;
  }
}
