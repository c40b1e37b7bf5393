/** Generates the code for a decision from the Elixir templates in the subfolders. */

import { recommendedVoters } from '../../core/libraries/quorum';
import { backtickedName } from '../../core/text/markdown';
import { countWithNoun, joinWithAnd } from '../../core/text/words';
import { loadLimitationOf, recipeLimitationOf } from '../decide/code-limits';
import { optionFor, withAssumedAnswers } from '../decide/decide';
import { stopsWhenIdle } from '../decide/facts';
import type { KindId, OptionId } from '../decide/ids';
import { kinds } from '../decide/kinds/index';
import { type Kind, missingInfrastructureFor } from '../decide/option';
import { options } from '../decide/options/index';
import { type Answers, answersOf, thousandsFormat } from '../decide/questions';
import type { Decision } from '../decide/types';
import { withSafeAliases } from './aliases';
import { sampleNodes, withDrillNodes, withMembers } from './cluster-size';
import { collisionOf } from './defined';
import { hasOtherDiscovery } from './deployment/existing';
import { planFor } from './deployment/plan';
import { withPlannedMembers, writeDeployment } from './deployment/write';
import { notesOf } from './draft';
import { withElixirChecked } from './elixir-version';
import { install, mentionsPubSub } from './install';
import { camelCase, fillProjectNames, hasNonLatinLetters, namesOf, nonCollidingName, snakeCase } from './names';
import { freeNameFor, namesakeNoteOf } from './namesake';
import { fetchNote } from './packages';
import { recipes } from './recipes';
import { runtimeConfigOf } from './release-config';
import { needsOf, withRequirements } from './requirements/needs';
import type { DeploymentNeeds } from './requirements/types';
import { coverageOf } from './tested';
import type { CodeFile, GeneratedCode, ProjectFacts } from './types';

/** The files for the option that the user chose, or else for the recommended one. */
export function codeForDecision({ situation, recommended, chosen = recommended }: Decision, project: ProjectFacts): GeneratedCode {
  const { kind = '', app = 'my_app', name: given = kind } = situation;
  const isSpelled = snakeCase(given) !== undefined;
  const name = isSpelled ? nonCollidingName(given, kind, { app, ...project }) : kind;
  const empty = noCode(name, { app, ...project });
  if (!chosen) return empty;
  const option = chosen.option as OptionId;
  const known = (kinds as Readonly<Record<string, Kind>>)[kind];
  const answers = known ? withAssumedAnswers(known, answersOf(situation)) : answersOf(situation);
  const { recipe = kind } = known ? optionFor(known, option, answers) : {};
  const limit = known && recipeLimitationOf(kind as KindId, option);
  if (limit && 'none' in limit) return { ...empty, none: limit.none };
  const code = codeForOption(option, recipe, name, { app, ...project }, answers);
  if (code.files.length === 0) return code;
  const overload = known && loadLimitationOf(kind as KindId, option, answers, recipe);
  if (limit?.instead && chosen === recommended) return { ...empty, none: limit.instead };
  if (overload && situation.option !== option)
    return { ...empty, withheld: true, none: `${overload} To get this code anyway, give \`option: ${option}\`.` };
  const isRenamed =
    given.trim() !== '' && (!isSpelled || hasNonLatinLetters(given)) && code.files.some(({ text }) => text.includes(code.module));
  const renamed = `The module is called \`${code.module}\`, because a module name needs Latin letters. To change it, name the design in Latin letters.`;
  const namesake = !code.naming && namesakeNoteOf(given, code, project);
  return {
    ...code,
    ...(namesake && { naming: { text: namesake } }),
    notes: [...notesOf('code', namesake, isRenamed && renamed, overload, limit?.note), ...code.notes],
  };
}

/** Generates the files for an option. `kind` selects the recipe, and may be empty. */
export function codeForOption(option: OptionId, kind: string, name: string, project: ProjectFacts, answers: Answers = {}): GeneratedCode {
  const absent = missingInfrastructureFor(options[option], answers);
  const key =
    [...(Object.hasOwn(kinds, kind) ? [] : [kind]), ...[...absent].reverse(), kind].find((one) => Object.hasOwn(recipes[option], one)) ??
    'other';
  const recipe = recipes[option][key] ?? recipes[option].other;
  const empty = noCode(name, project);
  if (typeof recipe === 'string') return { ...empty, none: recipe };
  const { appsPath, database = 'PostgreSQL' } = project;
  const { databases = recipe.needs.includes('postgrex') ? ['PostgreSQL'] : [database] } = recipe;
  if (appsPath !== undefined)
    return {
      ...empty,
      exists: true,
      none: `This is the root of an umbrella. Generate the code in one of its applications, below ${backtickedName(appsPath)}.`,
    };
  if (absent.includes('no-database') && recipe.needs.includes('postgrex'))
    return { ...empty, none: 'There is code for a SQL database only. With another store the steps are the same.' };
  if (!databases.includes(database))
    return { ...empty, none: `This project uses ${database}, and the code for this design runs only on ${databases.join(' or ')}.` };

  const { app } = namesOf(project);
  const members = (recipe.members ?? recommendedVoters)(answers.nodes ?? 3);
  const thing = snakeCase(name) ?? 'thing';
  const rename = (text: string) => fillProjectNames(text, project, thing);
  const fitted = (template: string) =>
    withCacheLimit(stopsWhenIdle(kind, answers.lives) ? template : withoutIdleTimeout(template), answers);
  const sized = (template: string) => (recipe.drillsAllMembers ? withDrillNodes(template, members) : template);
  const { connected, sends } = options[option];
  const broadcasts = sends !== undefined && mentionsPubSub(recipe) && answers.network !== 'none';
  const usesAdapter = (broadcasts || option === 'pubsub') && project.hasPubSubAdapter;
  const needsMesh = (connected !== undefined || broadcasts) && !recipe.connectsNodes && !usesAdapter;
  // Code that only broadcasts also works on one node, so it adds no topology for development beside `DNSCluster`.
  const keepsDiscovery = broadcasts && hasOtherDiscovery(project);
  const isCutOff = needsMesh && answers.network === 'none' && option !== 'libcluster';
  const plan = needsMesh && !isCutOff && !keepsDiscovery ? planFor(recipe, project, answers, sampleNodes(app, members)) : undefined;
  const placed = (text: string) => (plan ? withPlannedMembers(text, plan) : text);
  const write = (template: string) => placed(withMembers(rename(withSafeAliases(sized(fitted(template)), rename)), app, members));
  // The plan decides which discovery the project gets, if any.
  const own = plan?.isRequested ? { pieces: [], needs: [] } : recipe;
  const installed = install(own, project, app, write, plan && ((target) => writeDeployment(plan, target)));
  const isNamed = (one: string) => `${one}.`.startsWith(`${empty.module}.`) || `${one}_`.startsWith(`${thing}_`);
  const free = freeNameFor(thing, project);
  const collision = collisionOf(installed.files, project.defined, isNamed, free);
  const unparsed = needsMesh ? (project.deployment?.unparsedPaths ?? []).map(unparsedNote) : [];
  const needs = needsMesh && !isCutOff ? needsOf(option, recipe, plan, project, answers, installed) : undefined;
  const configured = needs?.requiresList && needs.ids.includes('stable-name') && answers.nodes !== undefined && needs.members;
  const keptMembers = configured && configured !== members && keptMembersNote(configured, members, project);
  const hasRunners = needs && option !== 'libcluster' && project.dependencies.includes('flame');
  const ignored = unloadedSettingsOf(installed.files, project);
  if (ignored) return { ...empty, none: ignored };
  const isUnchanged = installed.files.length === 0 && !installed.proposals;
  // An earlier run may have added a package that is still not in mix.lock. Without a lock, only that run's code is evidence of it.
  const { locked } = project;
  const canTell = locked && (Object.keys(locked).length > 0 || isUnchanged || project.defined?.modules[empty.module] !== undefined);
  const isUnfetched = (name: string) => project.dependencies.includes(name) && canTell && locked[name] === undefined;
  const mustFetch = needs && [...recipe.needs, 'libcluster'].some(isUnfetched);
  const code = withRequirements(
    {
      ...empty,
      ...installed,
      ...(collision && !collision.inPlace && { refused: collision.text }),
      ...(collision?.isNamed && { naming: { text: collision.text, free } }),
      ...(keptMembers && { keptMembers }),
      ...(project.isUnread && { refused: unreadProjectText }),
      notes: [
        ...notesOf('code', project.isUnread && unreadProjectText, collision?.text, keptMembers || undefined, ...unparsed),
        ...notesOf('packages', mustFetch && !installed.notes.some(({ text }) => text === fetchNote) && fetchNote),
        ...installed.notes,
        ...notesOf('deploy', hasRunners && flameNote(needs)),
        ...notesOf('code', isCutOff && unconnectedNote),
      ],
      ...(needsMesh && { needsMesh }),
      ...(needs && { needs }),
      drillFlags: recipe.drillFlags,
      tested: coverageOf(option, key),
    },
    isUnchanged ? project.deployment : undefined,
  );
  return withElixirChecked(isUnchanged ? { ...code, exists: true, none: whatIsLeft(code) } : code, project.elixirPins);
}

function whatIsLeft({ manual, requirements = [] }: GeneratedCode): string {
  if (manual) return 'Only changes by hand are left.';
  return requirements.length > 0 ? 'The project has the code already.' : 'The project already has everything that this design needs.';
}

/** Says why there is no code, if it needs a new runtime.exs that the release would not load. */
function unloadedSettingsOf(files: readonly CodeFile[], project: ProjectFacts): string | undefined {
  const path = runtimeConfigOf(project);
  const isDistillery = project.deployment?.nodes.some(({ startedBy }) => startedBy === 'distillery');
  if (!isDistillery || !files.some((file) => file.path === path && !file.edit)) return undefined;
  return `Distillery builds this release, and does not load ${backtickedName(path)}, where the settings of this code belong. Move to \`mix release\`, and generate the code again.`;
}

/** Edits without core's facts could start a second discovery, PubSub or repo. */
export const unreadProjectText =
  'Netsplit could not read this project, so it cannot fit code to it. Check that mix.exs is valid. In the editor, the server must run, and the project must have at most `netsplit.maxFiles` files.';

const keptMembersNote = (configured: number, wanted: number, project: ProjectFacts): string =>
  `These answers ask for ${countWithNoun(wanted, 'member')}, but the project’s list has ${configured}, and ${backtickedName(runtimeConfigOf(project))} keeps that number. Change the members of a running group one at a time.`;

const unconnectedNote = 'This code needs connected nodes. Without a connection, each node works alone on its own data.';

function flameNote({ disks, requiresList }: Pick<DeploymentNeeds, 'disks' | 'requiresList'>): string {
  const variables = [...disks, ...(requiresList ? ['CLUSTER_NODES'] : [])].map((name) => `\`${name}\``);
  const settings = ` Put the runtime settings that require ${joinWithAnd(variables)} under the same condition, or the runners no longer boot.`;
  return `FLAME runners start this release too, and would take part in this design. Before you deploy, start its children only if \`FLAME.Parent.get()\` is \`nil\`.${variables.length > 0 ? settings : ''}`;
}

const unparsedNote = (path: string): string =>
  `${backtickedName(path)} could not be parsed, so the code and steps ignore it. If it deploys this project, check the list against it yourself.`;

function noCode(name: string, project: ProjectFacts): GeneratedCode {
  const { module, repo } = namesOf(project);
  return { module: `${module}.${camelCase(snakeCase(name) ?? 'thing')}`, repo, files: [], dependencies: [], configuration: [], notes: [] };
}

/** Returns a sentence that lists the children to add to the supervision tree, or undefined if there are none. */
export function childrenToStartText({ children = [] }: Pick<GeneratedCode, 'children'>): string | undefined {
  return children.length === 0 ? undefined : `Your supervision tree must start ${children.map((child) => `\`${child}\``).join(', ')}.`;
}

/** Turns the idle timeout off, and removes it from the module's documentation. */
function withoutIdleTimeout(text: string): string {
  return text.replace(/(?<=^ {2}@idle ).*/m, ':infinity').replace(/\n {2}A process stops after `@idle`.*/, '');
}

/** Raises the template's Cachex size limit to the expected number of entries. */
function withCacheLimit(text: string, { count = 0 }: Answers): string {
  return text.replace(/(?<=Cachex\.Limit\.Scheduled, args: \{)[\d_]+/, (limit) =>
    thousandsFormat.format(Math.max(Math.ceil(count), Number(limit.replaceAll('_', '')))).replaceAll(',', '_'),
  );
}
