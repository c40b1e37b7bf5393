/** Builds the scenario for a design decision, a simulation model or a preset. */
import { useCaseOf } from '../decide/decide';
import type { ConsideredOption, Decision } from '../decide/types';
import { faultScripts } from './fault-scripts';
import { fromFile } from './file/format';
import { presetNamed } from './file/presets';
import { fileKind, protocols } from './file/protocols';
import { workloadsByKind } from './kinds';
import { type SimulationModel, simulationModels } from './models';
import { isRequest, type NodeName, nodeNames, type Request, type Scenario } from './types';

/**
 * Returns the partition scenario for an option and a kind (ids from `design/decide`), or undefined if the pair cannot be simulated. To show
 * it, pass `{ scenario }` to the command `netsplit.simulate`.
 */
export function scenarioFor(option: string, kind: string): Scenario | undefined {
  return modelById(option)?.kinds.includes(kind) ? buildScenario(option, kind) : undefined;
}

/** Returns the selected option if the simulator has a model for it, or else the best-ranked option that has one. */
export function simulatedOptionOf({ situation: { kind = '' }, chosen, recommended, others }: Decision): ConsideredOption | undefined {
  return [chosen, recommended, ...others].find((one) => one && modelById(one.option)?.kinds.includes(kind));
}

/** Returns the scenario for a decision, with the design's node count clamped to the supported 2 to 9. */
export function scenarioOfDecision(decision: Decision): Scenario | undefined {
  const { kind = '' } = decision.situation;
  const nodes = useCaseOf(decision.situation)?.answers.nodes ?? 3;
  const scenario = scenarioFor(simulatedOptionOf(decision)?.option ?? '', kind);
  return scenario && buildScenario(scenario.way, kind, Math.min(9, Math.max(2, Math.round(nodes))));
}

/** Returns the scenario of the model with this id, using the kind that demonstrates it best. */
export function scenarioOfModel(id: string): Scenario | undefined {
  const kind = modelById(id)?.kinds[0];
  return kind === undefined ? undefined : buildScenario(id, kind);
}

/** Returns the scenario of the model with this id, or else of the preset. */
export function scenarioOrPreset(id: string): Scenario | undefined {
  const preset = presetNamed(id);
  return scenarioOfModel(id) ?? (preset && fromFile(preset.scenario));
}

function modelById(id: string): SimulationModel | undefined {
  return Object.hasOwn(simulationModels, id) ? simulationModels[id] : undefined;
}

/** Returns the model that runs a scenario: a built-in one, or the protocol named in a scenario file. */
export function modelForScenario({ kind, way }: Pick<Scenario, 'kind' | 'way'>): SimulationModel {
  return (kind === fileKind ? protocols[way]?.way : simulationModels[way]) as SimulationModel;
}

/** Builds a scenario for a model and a kind, with the model's default fault script unless `storyId` is given. All ids must exist. */
export function buildScenario(way: string, kind: string, size?: number, storyId?: string): Scenario {
  const { story: own, database, nodes: best } = simulationModels[way] as SimulationModel;
  const story = faultScripts[storyId ?? '']?.story ?? own;
  const names = nodeNames(size ?? best);
  let asked = 0;
  const steps = story(names, database ? [...names, 'db'] : names).map((step) =>
    step.do === 'ask' ? requestAt(kind, step.at, step.node, asked++) : step,
  );
  return { way, kind, nodes: names.length, steps, ...(storyId !== undefined && { story: storyId }) };
}

/** Builds the next client request to a node. For a scenario file, that is a read of the last key used. */
export function nextRequest({ kind, steps }: Scenario, at: number, node: NodeName): Request {
  const requests = steps.filter(isRequest);
  if (kind !== fileKind) return requestAt(kind, at, node, requests.length);
  const key = requests.at(-1)?.key ?? 'x';
  return { at, node, do: 'read', key, value: '', text: `read ${key}` };
}

function requestAt(kind: string, at: number, node: NodeName, before: number): Request {
  const ask = workloadsByKind[kind]?.ask(before, node);
  if (ask === undefined) throw new Error(`There is no kind ${kind}.`);
  return { at, node, ...ask };
}
