/** Warns when an edit removes a call that a test mocks, since the mock would no longer intercept it. */

import { defineSearch } from '../analysis/sources/file-queries';
import { lastPart } from '../analysis/sources/project-sources';
import type { Sources } from '../analysis/sources/source-file';
import type { FileFacts } from '../elixir/facts';
import { calledName } from '../elixir/ir';
import { type Change, type EditFault, newFaults } from './gate/change';

/** Finds the tests that mock a function with Mock, Mimic, Patch or `:meck`. */
const mockingTestsSearch = defineSearch('tests that mock', (called: string) => {
  const name = lastPart(called);
  const module = lastPart(called.slice(0, -name.length - 1)).replace(/\W/g, '\\$&');
  const mock = new RegExp(
    String.raw`(?:_mocks?|\b(?:expect|stub|patch))[\s([{]{1,40}(?:"[^"\n]{0,200}",\s{1,40})?[\w.]{0,80}(?<!\w)${module},`,
  );
  return ({ role, has }) => role === 'test' && has(name) && has(mock) && (has(`${name}:`) || has(`:${name}`));
});

const remoteCallsIn = (file: FileFacts): readonly EditFault[] =>
  [...file.calls.values()]
    .flat()
    .flatMap((call) => (call.local || !call.module ? [] : { name: calledName(call), reason: `${calledName(call)}/${call.args.length}` }));

/** The caveat for an edit that removes a call which a test mocks. */
export function mockCaveatOf({ before, after }: Omit<Change, 'project'>, sources: Sources): string | undefined {
  for (const { name = '', reason } of newFaults({ before: after, after: before, project: undefined }, remoteCallsIn)) {
    const [test] = sources.where(mockingTestsSearch, name);
    if (test) return `Update the mock of \`${reason}\` in \`${test.path}\`.`;
  }
  return undefined;
}
