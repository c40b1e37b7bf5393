/** Functions that a macro or a loop defines, and that therefore have no summary. */

import type { FileFacts } from '../../elixir/facts';
import { descendants } from '../../elixir/ir';
import { lookUpDefinitionData, perModule } from './descriptions';
import type { Code } from './project-code';

/** Per module, the names in its body outside of functions, from which a macro or a loop may define functions. */
const generatedNamesIn = (file: FileFacts) =>
  perModule(file, ({ body, attributes }) =>
    [...body, ...[...attributes.values()].flat()]
      .flatMap((e) => [...descendants(e)])
      .flatMap((e) => (e.kind === 'atom' ? e.value : e.kind === 'call' && e.local ? e.name : [])),
  );

export const mayGenerateFunction = (code: Code, file: FileFacts, module: string, name: string): boolean =>
  lookUpDefinitionData(file, code, module, generatedNamesIn)?.includes(name) === true;
