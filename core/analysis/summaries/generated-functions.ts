/** Functions that a macro or a loop defines, and that therefore have no summary. */

import { type FileFacts, type ModuleDef, parentOf, textOf } from '../../elixir/facts';
import { children, descendants, type Expr } from '../../elixir/ir';
import { contains } from '../../text/positions';
import { lookUpDefinitionData, perModule } from './descriptions';
import type { Code } from './project-code';

/** Per module, the functions that its body outside of functions may define: `name/arity`, or `name` if the arity is not written. */
const generatedNamesIn = (file: FileFacts) => perModule(file, (module) => module.body.flatMap((e) => namesGeneratedBy(file, module, e)));

const signaturesOf = (name: string, least: number, most: number): readonly string[] =>
  Array.from({ length: most - least + 1 }, (_, more) => `${name}/${least + more}`);

function namesGeneratedBy(file: FileFacts, { attributes, functions }: ModuleDef, statement: Expr): readonly string[] {
  if (statement.kind === 'attribute-write') return [];
  const isFixedHead = ({ range }: Expr) => contains(statement.range, range) && !textOf(file, range).includes('unquote_splicing');
  const heads = functions.flatMap(({ name, clauses }) => (name === 'unquote' ? clauses.filter(({ clause }) => isFixedHead(clause)) : []));
  const inLoop = (name: string) =>
    heads.length === 0 ? name : heads.flatMap(({ def: { arity }, defaults }) => signaturesOf(name, arity - defaults.size, arity));
  const read = [...descendants(statement)].flatMap((e) => (e.kind === 'attribute' && attributes.get(e.name)) || []);
  return [statement, ...read]
    .flatMap((e) => [...descendants(e)])
    .flatMap((e) => {
      if (e.kind === 'call' && e.local) {
        const required = e.args.filter((arg) => arg.kind !== 'binary' || arg.operator !== '\\\\');
        return signaturesOf(e.name, required.length, e.args.length);
      }
      if (e.kind !== 'atom') return /^~w\W([\w\s?!]*)\Wa$/.exec(textOf(file, e.range))?.[1]?.match(/\S+/g)?.flatMap(inLoop) ?? [];
      const [key, arity] = children(parentOf(file, e) ?? e);
      return key === e && arity?.kind === 'integer' ? `${e.value}/${textOf(file, arity.range)}` : inLoop(e.value);
    });
}

/** `maybe` means that the module's body names the function, but not its arity. */
export function generatesFunction(code: Code, file: FileFacts, module: string, name: string, arity: number): 'yes' | 'maybe' | 'no' {
  const names = lookUpDefinitionData(file, code, module, generatedNamesIn) ?? [];
  return names.includes(`${name}/${arity}`) ? 'yes' : names.includes(name) ? 'maybe' : 'no';
}
