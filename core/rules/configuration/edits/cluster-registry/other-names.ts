/** Changes the names that no node runs: in tests, scripts, types and documentation. A test may compare one with the real name. */

import { defineSearch } from '../../../../analysis/sources/file-queries';

import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { type FileFacts, textOf } from '../../../../elixir/facts';
import { type Expr, tagOf, tupleItems } from '../../../../elixir/ir';
import { proseRangesIn } from '../../../../elixir/tokens';
import type { ProjectFacts } from '../../../../project/project';
import type { Range } from '../../../../text/positions';
import { isRegistryName, registryOfName, wordOf } from '../../analysis/rooms/registry-uses';
import type { Rooms } from '../../analysis/rooms/rooms';
import { runsOnNodes } from '../../analysis/rooms/server-code';
import { nameIn } from './cures';
import { type Rewrite, rewriteText } from './rewrite';

const filesWithWordSearch = defineSearch('word, also in tests', (word: string) => (source) => source.has(word));

export const allFilesWith = ({ sources }: ProjectFacts, word: string): readonly FileFacts[] =>
  sources.where(filesWithWordSearch, word).map((source) => source.facts());

/** `renamed` has the edits of the production code. */
export function otherNameRewrites(project: ProjectFacts, rooms: Rooms, renamed: readonly Rewrite[], module: string): readonly Rewrite[] {
  return allFilesWith(project, ':via').flatMap((file) => {
    const names = file.exprs.filter((e) => tagOf(e) === 'via');
    const moduleRangeOf = (name: Expr) => (tupleItems(name)[1] ?? name).range;
    const isProduction = runsOnNodes(file.path);
    const own = names.filter((e) =>
      isProduction
        ? renamed.some((each) => each.file.path === file.path && each.range.start === moduleRangeOf(e).start)
        : isRegistryName(file, e) && isOfRoomInTest(rooms, file, e),
    );
    const described = describedNamesIn(file, rooms.registry, own.length > 0 && own.length === names.length);
    return [...(isProduction ? [] : own.map(moduleRangeOf)), ...described].map((range) => rewriteText(file, range, nameIn(file, module)));
  });
}

/** A pattern such as `{:via, Registry, _}` is about a room if the file names one. */
function isOfRoomInTest({ registry, members, others }: Rooms, file: FileFacts, e: Expr): boolean {
  const given = registryOfName({ file, e })?.e ?? tupleItems(e)[2];
  const constant = constantOf(file, given);
  const isNamed = ({ server }: Rooms['members'][number]): boolean => file.text.includes(wordOf(server.module));
  if (constant === undefined) return given?.kind === 'variable' && given.name.startsWith('_') && members.some(isNamed);
  return constant === registry && (members.some(isNamed) || !others.some((other) => other.name.family === registry && isNamed(other)));
}

/** A type such as `{:via, Registry, {module, term}}` is about this registry if the file builds no other via tuple. */
function describedNamesIn(file: FileFacts, registry: string, isOnly: boolean): readonly Range[] {
  const types = file.declarations.filter(({ keyword }) => /^@(?:spec|typep?|opaque|callback)$/.test(keyword));
  const isOurs = (name = ''): boolean => wordOf(name) === wordOf(registry) || (isOnly && !/^[A-Z:]/.test(name));
  return [...types.map(({ range }) => range), ...proseRangesIn(file.text)].flatMap(({ start, end }) =>
    [...textOf(file, { start, end }).matchAll(/(?<=\{\s{0,40}:via,\s{0,40})Registry(?=,\s*\{?\s*([\w.:@]*))/g)].flatMap(
      ({ 0: word, 1: name, index }) => (isOurs(name) ? { start: start + index, end: start + index + word.length } : []),
    ),
  );
}
