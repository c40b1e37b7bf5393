/** Parses `mix.lock`, and compares versions and Mix requirements. */
import { groupBy } from '../text/collections';

/** The entries of a `mix.lock`, each with the text after its `:hex,` or `:git,`. Of two with one name, the first counts. */
function lockEntriesIn(text: string): readonly (readonly [name: string, isHex: boolean, body: string])[] {
  const code = text.replace(/^[ \t]*#.*/gm, '');
  // Mix writes `"ra": {:hex, …}` on one line; `mix format` removes the quotes and breaks the line.
  const heads = [...code.matchAll(/(?:"([^"\n]{1,200})"|\b(\w{1,200}))(?::|\s*=>)\s*\{\s*:(hex|git)\s*,\s*/g)];
  const entries = heads.map(
    ({ 0: head, 1: quoted, 2: bare = '', 3: kind, index }, at) =>
      [quoted ?? bare, kind === 'hex', code.slice(index + head.length, heads[at + 1]?.index)] as const,
  );
  return [...groupBy(entries, ([name]) => name).values()].map(([first]) => first);
}

/** Maps each dependency in a `mix.lock` to its version. The version is undefined for a Git dependency without a version tag. */
export function readLockedVersions(text: string): ReadonlyMap<string, string | undefined> {
  const [hex, git] = [/^:(?:"[^"]*"|\w+)\s*,\s*"([^"]+)"/, /^"[^"]*"\s*,\s*"[^"]*"\s*,\s*\[[^\]]*\btag:\s*"v?(\d+\.\d[^"]*)"/];
  return new Map(lockEntriesIn(text).map(([name, isHex, body]) => [name, (isHex ? hex : git).exec(body.slice(0, 500))?.[1]]));
}

/** Maps each locked package to its non-optional dependencies. These are undefined for a Git package, because the lock omits them. */
export function readLockedDependencies(text: string): ReadonlyMap<string, readonly string[] | undefined> {
  const requiredIn = (body: string) =>
    [...body.matchAll(/\{:(\w{1,200}),([^{}]{0,500})\}/g)].flatMap(([, name = '', rest]) => (rest?.includes('optional: true') ? [] : name));
  return new Map(lockEntriesIn(text).map(([name, isHex, body]) => [name, isHex ? requiredIn(body) : undefined]));
}

/** Compares dotted versions number by number: negative, zero or positive. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [a, b].map((v) => v.split(/[.+-]/).map((part) => Number.parseInt(part, 10) || 0)) as [number[], number[]];
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const difference = (left[i] ?? 0) - (right[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Returns the prefix that semver-compatible versions share: `2` for `2.14.0`, `0.6` for `0.6.4`. */
export function releaseSeriesOf(version: string): string {
  const [first = '', second = ''] = version.split('.');
  return first === '0' ? `0.${second}` : first;
}

/** Returns the version that a requirement pins (`== 1.2.3` or `1.2.3`), or undefined for a range. */
export const pinnedVersionOf = (requirement: string): string | undefined => /^\s*(?:==\s*)?(\d+\.\d+\.\d\S*)\s*$/.exec(requirement)?.[1];

/** What a project's files say about the version of a dependency. */
export interface DeclaredVersion {
  readonly locked?: string | undefined;
  readonly requirement?: string | undefined;
}

/** Whether a dependency is certainly `version` or newer: by the lock, or else because its requirement allows nothing older. */
export function isKnownToBeAtLeast({ locked, requirement = '' }: DeclaredVersion = {}, version: string): boolean {
  const excludesOlder = (clause: string): boolean => {
    const bound = /^(?:~>|>=?|==)?\s*(\d+(?:\.\d+)*)/.exec(clause.trim())?.[1];
    return bound !== undefined && compareVersions(bound, version) >= 0;
  };
  return (locked ?? requirement).split(/\bor\b/).every((alternative) => alternative.split(/\band\b/).some(excludesOlder));
}

/** Whether a Mix requirement allows a version newer than `version`. An unparsable requirement is assumed to. */
export function allowsNewerThan(requirement: string, version: string): boolean {
  const allows = (clause: string): boolean => {
    const [, operator = '==', bound] = /^(~>|[<>]=?|[!=]=)?\s*(\d+(?:\.\d+)*)/.exec(clause.trim()) ?? [];
    if (bound === undefined || /^[>!]/.test(operator)) return true;
    if (operator !== '~>') return compareVersions(bound, version) > 0;
    const fixed = bound.split('.').slice(0, -1);
    return compareVersions(fixed.join('.'), version.split('.').slice(0, fixed.length).join('.')) >= 0;
  };
  return requirement.split(/\bor\b/).some((alternative) => alternative.split(/\band\b/).every(allows));
}
