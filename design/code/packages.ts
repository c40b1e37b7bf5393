/** The packages that a recipe needs, compared with those that the project has. */

import { packageOf } from '../../core/libraries/functions';
import { allowsNewerThan, compareVersions, isKnownToBeAtLeast, pinnedVersionOf } from '../../core/libraries/versions';
import { insertDependencies } from '../../core/project/additions/mix-options';
import { isProductionDependency } from '../../core/project/environment';
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import type { Draft } from './draft';
import { dependencyText, mixDependencyIn } from './mix-file';
import type { GeneratedCode, ProjectFacts } from './types';

export const fetchNote = 'Run `mix deps.get`.';

type Dependency = GeneratedCode['dependencies'][number];

/** Maps a package to another that always pulls it in as a dependency. */
const parentPackageOf: Readonly<Record<string, string>> = { phoenix_pubsub: 'phoenix', ecto: 'ecto_sql' };

/** Packages that a whole application builds on. Upgrading one is a major task, so the user gets a note instead of an edit. */
const manualUpgradePackages = ['phoenix', 'phoenix_pubsub', 'ecto', 'ecto_sql', 'postgrex', 'jason'];

/** Adds the missing packages to mix.exs, and returns them. For a package that is too old, raises its requirement or leaves a note. */
export function addPackages(
  draft: Draft,
  needs: readonly string[],
  project: ProjectFacts,
  requirements: Readonly<Record<string, string>> = {},
): GeneratedCode['dependencies'] {
  const wanted = [...new Set(needs)].map((name) => ({
    name,
    requirement: requirements[name] ?? packageOf(name)?.requirement ?? '>= 0.0.0',
  }));
  const missing = wanted
    .filter(({ name }) => ![name, parentPackageOf[name] ?? name].some((one) => project.dependencies.includes(one)))
    .map((one) => keepingLockedVersion(one, project.locked?.[one.name]));
  for (const one of wanted) draft.note('packages', ...otpNotes(one, project));
  for (const one of wanted) checkVersion(draft, one, project.locked?.[one.name]);
  // Each release of ecto_sql needs the ecto of the same minor version.
  const sql = missing.find(({ name }) => name === 'ecto_sql');
  if (sql && !needs.includes('ecto')) checkVersion(draft, { ...sql, name: 'ecto' }, project.locked?.ecto);
  if (!draft.factsOf('mix.exs') || missing.length === 0) return missing;
  const place = () => {
    const mix = draft.factsOf('mix.exs');
    return mix && insertDependencies(mix, missing.map(dependencyText));
  };
  const found = place();
  const what = `Adds ${missing.map(({ name }) => name).join(', ')}.`;
  if (found) draft.editUnless(found.doubt, 'mix.exs', () => draft.apply('mix.exs', place()?.edit, what));
  const byHand = `Add ${missing.map((one) => `\`${dependencyText(one)}\``).join(', ')} to \`deps\` in mix.exs, and run \`mix deps.get\`.`;
  draft.note('packages', found ? fetchNote : byHand);
  return missing;
}

/** The step for a project whose OTP is too old for the release that Mix would fetch. */
function otpNotes({ name, requirement }: Dependency, { elixirPins = [], locked }: ProjectFacts): readonly string[] {
  const [least, kept] = [packageOf(name)?.otp, locked?.[name]];
  if (!least || kept === '' || (kept && compareVersions(kept, lowestOf(requirement)) >= 0)) return [];
  const old = elixirPins.filter(({ isOtp, version }) => isOtp && compareVersions(version, least) < 0);
  const pins = joinWithAnd([...new Set(old.map(({ path, version }) => `${backtickedName(path)} pins OTP ${version}`))]);
  return old.length > 0 ? [`Move to OTP ${least} or later first. ${pins}, on which the newest ${name} does not compile.`] : [];
}

function lowestOf(requirement: string): string {
  const bounds = [...requirement.matchAll(/(?:~>|>=)\s*([\d.]+)/g)].map(([, version = '0']) => version);
  return bounds.sort(compareVersions).at(-1) ?? '0';
}

/** A pin must not move a package that another dependency has brought in. */
function keepingLockedVersion(one: Dependency, locked: string | undefined): Dependency {
  return locked && pinnedVersionOf(one.requirement) ? { ...one, requirement: `== ${locked}` } : one;
}

/** The step for a project that has or allows another version than the pinned one. `allowed` is its own requirement. */
function pinNotes(one: Dependency, locked: string | undefined, allowed: string | undefined): readonly string[] {
  const pinned = pinnedVersionOf(one.requirement);
  const isPinned = allowed !== undefined && pinnedVersionOf(allowed) === pinned;
  const [facts, pin] = [`The code is tested only on ${one.name} ${pinned}`, `Pin \`${dependencyText(one)}\` in mix.exs`];
  if (locked === pinned) return isPinned ? [] : [`${facts}. ${pin}, so that an update cannot break it.`];
  if (isPinned && locked === undefined) return [];
  const has = locked || (allowed ? `\`${allowed}\`` : 'an unknown version');
  return [
    `${facts}, and the project has ${has}. ${pin} and run \`mix deps.update ${one.name}\`, which changes it for every library that uses it, or test the code on your version with several nodes.`,
  ];
}

function checkVersion(draft: Draft, { name, requirement }: Dependency, locked: string | undefined): void {
  const listed = mixDependencyIn(draft, name);
  if (!isProductionDependency(listed?.only))
    draft.note('code', `mix.exs lists ${name} with \`only:\`. Remove that: the code needs it in production.`);
  const pinned = pinnedVersionOf(requirement);
  if (pinned) {
    if (listed || (locked ?? pinned) !== pinned) draft.note('packages', ...pinNotes({ name, requirement }, locked, listed?.requirement));
    return;
  }
  const lowest = lowestOf(requirement);
  const { requirement: allowed, requirementRange: range } = listed ?? {};
  const declared = { locked: locked || undefined, requirement: allowed };
  if (isKnownToBeAtLeast(declared, lowest) || (!locked && allowsNewerThan(allowed ?? '', lowest))) return;
  const facts = `The code is written for ${name} \`${requirement}\`, and the project has ${locked || `\`${allowed}\``}.`;
  if (!range || manualUpgradePackages.includes(name))
    return void draft.note('code', `${facts} Upgrade it, or check the code against that version.`);
  draft.apply('mix.exs', { range, newText: JSON.stringify(requirement) }, `Upgrades ${name}.`);
  draft.note(
    'packages',
    `${facts} With the new requirement in mix.exs, run \`mix deps.update ${name}\`, and check its changelog for your existing calls.`,
  );
}
