/** Queries on a file's directives, type specs and annotations. */

import { contains, type Range } from '../text/positions';
import { type Declaration, type FileFacts, type FunctionDef, type ModuleDef, textOf } from './facts';
import { withBlankComments } from './tokens';

export const declarationsIn = (file: FileFacts, within: Range, ...keywords: readonly string[]): readonly Declaration[] =>
  file.declarations.filter(({ keyword, range }) => keywords.includes(keyword) && contains(within, range));

/** Whether the function's module has a `@spec` for its name, at any arity. */
export const hasSpec = (file: FileFacts, { module, name }: FunctionDef): boolean =>
  declarationsIn(file, module.range, '@spec').some(({ subject }) => subject === name);

/** Whether the file makes the module's macros available. */
export const isRequired = (file: FileFacts, module: string | undefined): boolean =>
  file.declarations.some(({ keyword, subject }) => (keyword === 'require' || keyword === 'import') && subject === module);

/** Returns a module's types and specs. Types have no IR, so each comes with its source, in which comments are blank. */
export const typespecsOf = (file: FileFacts, module: ModuleDef): readonly (Declaration & { readonly code: string })[] =>
  declarationsIn(file, module.range, '@type', '@typep', '@opaque', '@spec').map((each) => ({
    ...each,
    code: withBlankComments(textOf(file, each.range)),
  }));
