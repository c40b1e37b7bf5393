/** The code for an investigation: the recipe that removes the most common cause of each symptom. */
import { codeForOption } from '../design/code/code';
import { install } from '../design/code/install';
import { fillPlaceholders } from '../design/code/names';
import guardConfig from '../design/code/quorum/config.exs';
import guard from '../design/code/quorum/guard.ex';
import { mainModulePath, type Recipe } from '../design/code/recipe';
import type { GeneratedCode, ProjectFacts } from '../design/code/types';
import type { OptionId } from '../design/decide/ids';

const recipeBySymptom: Readonly<Record<string, readonly [option: OptionId, recipe: string, name: string]>> = {
  'duplicate-leaders': ['ra', 'leader', 'leader'],
  'nodes-disagree': ['ra', 'other', 'store'],
  'counter-loses-increments': ['delta-crdt', 'counter', 'counter'],
  'messages-vanish': ['pubsub', 'events', 'events'],
  'lock-held-twice': ['ra', 'lock', 'lock'],
  'jobs-on-every-node': ['ra', 'job', 'leader'],
  'node-never-rejoins': ['libcluster', 'other', 'cluster'],
  'nodes-do-not-connect': ['libcluster', 'other', 'cluster'],
  'discovery-fails': ['libcluster', 'other', 'cluster'],
  'global-name-conflict': ['global', 'other', 'singleton'],
  'ghost-presences': ['presence', 'other', 'presence'],
  'second-node-fails-to-boot': ['global', 'other', 'singleton'],
  'consensus-group-stops': ['ra', 'other', 'store'],
  'applied-twice': ['ra', 'inventory', 'inventory'],
  'expires-at-wrong-time': ['ra', 'lock', 'lock'],
  'events-out-of-order': ['pubsub', 'events', 'events'],
};

const nodeMonitor: Recipe = {
  pieces: [
    [mainModulePath, guard, 'Logs which nodes connect and disconnect, and why.'],
    ['config/runtime.exs', guardConfig, 'The nodes of the cluster.'],
  ],
  children: ['MyApp.Thing'],
  needs: [],
};

/** Generates the code for a symptom. If no recipe addresses it, generates a process that logs node events to gather evidence. */
export function codeForSymptom(symptom: string, project: ProjectFacts): GeneratedCode {
  const recipeArguments = recipeBySymptom[symptom];
  if (recipeArguments) return codeForOption(...recipeArguments, project);
  const name = 'node_monitor';
  const { none, ...empty } = codeForOption('global', 'other', name, project);
  if (project.appsPath !== undefined) return { ...empty, ...(none && { none }) };
  const { app = 'my_app' } = project;
  const namespace = empty.module.replace(/\.\w+$/, '');
  return {
    module: empty.module,
    repo: empty.repo,
    ...install(nodeMonitor, project, app, (text) => fillPlaceholders(text, app, namespace, name)),
  };
}
