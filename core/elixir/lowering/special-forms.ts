/** Dispatches the forms that parse as calls but need their own lowering: definitions, directives and control flow. */
import type { Expr } from '../ir';
import type { Scope } from '../scope';
import { type CallSyntax, clauses, notSpecial, splitSections } from './blocks';
import { caseForm, forForm, ifForm, receiveForm, tryForm, withForm } from './branches';
import { aliasDirective, importDirective, useDirective } from './directives';
import { definitionKeywords, lowerDefinition } from './functions';
import type { IrBuilder } from './ir-builder';
import { defmodule, defstruct, lowerQuote } from './modules';

export function specialForm(ir: IrBuilder, name: string, call: CallSyntax, scope: Scope): Expr | undefined | typeof notSpecial {
  const { range, argsNode, doNode, piped } = call;
  switch (name) {
    case 'defmodule':
    case 'defprotocol':
    case 'defimpl':
      return argsNode && !piped ? defmodule(ir, name, call, argsNode, scope) : notSpecial;
    case 'alias':
      return argsNode && !piped ? aliasDirective(ir, argsNode, scope) : notSpecial;
    case 'require':
      return argsNode && !piped ? aliasDirective(ir, argsNode, scope, true) : notSpecial;
    case 'import':
      return argsNode && !piped ? importDirective(ir, argsNode, scope) : notSpecial;
    case 'use':
      return argsNode && !piped ? useDirective(ir, argsNode, range, scope) : notSpecial;
    case 'defstruct':
      return argsNode && ir.module && !piped ? defstruct(ir, argsNode, scope, ir.module) : notSpecial;
    case 'quote':
      return argsNode || doNode ? lowerQuote(ir, call, scope) : notSpecial;
    case 'unquote':
      return scope.quotedIn !== undefined && ir.source(call.node) === 'unquote(__MODULE__)'
        ? ir.add({ kind: 'alias', name: scope.quotedIn, range, id: ir.exprs.length })
        : notSpecial;
    case 'case':
      return caseForm(ir, call, scope);
    case 'cond':
      return doNode ? ir.add({ kind: 'cond', clauses: clauses(ir, doNode.kids, scope, true), range, id: ir.exprs.length }) : notSpecial;
    case 'if':
    case 'unless':
      return ifForm(ir, call, scope, name === 'unless');
    case 'with':
      return argsNode && !piped ? withForm(ir, call, scope) : notSpecial;
    case 'for':
      return argsNode && !piped ? forForm(ir, call, scope) : notSpecial;
    case 'receive':
      return doNode ? receiveForm(ir, range, doNode, scope) : notSpecial;
    case 'try': {
      const { blocks } = splitSections(ir, call);
      return blocks.do && !piped ? tryForm(ir, range, blocks, scope) : notSpecial;
    }
    default:
      return definitionKeywords.has(name) && argsNode && ir.module && !piped
        ? lowerDefinition(ir, name, call, argsNode, scope)
        : notSpecial;
  }
}
