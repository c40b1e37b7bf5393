/** Converts between the scenario file format (a protocol with plain keys and values) and the engine's scenario. */
import { endAfter, type Fault, isRequest, maxRunMs, type NodeName, type Request, type Scenario } from '../types';
import { fileKind } from './protocols';

export type FileRequest = { readonly at: number; readonly node: NodeName; readonly key: string } & (
  | { readonly do: 'write'; readonly value: string }
  | { readonly do: 'add'; readonly by: number }
  | { readonly do: 'remove' | 'read' }
);

export type FileStep = Fault | FileRequest;

export interface ScenarioFile extends Omit<Scenario, 'kind' | 'way' | 'story' | 'steps'> {
  readonly protocol: string;
  readonly steps: readonly FileStep[];
}

export function fromFile({ protocol, steps, ...rest }: ScenarioFile): Scenario {
  const { seed = 1, until = Math.min(maxRunMs, endAfter(steps)) } = rest;
  return { kind: fileKind, way: protocol, ...rest, seed, until, steps: steps.map((step) => ('key' in step ? toRequest(step) : step)) };
}

/** A scenario as it is stored: `parseScenario` reads it back. */
export function toFile(scenario: Scenario): Scenario | ScenarioFile {
  const { kind, way, steps, ...rest } = scenario;
  return kind === fileKind
    ? { protocol: way, ...rest, steps: steps.map((step) => (isRequest(step) ? toFileRequest(step) : step)) }
    : scenario;
}

function toRequest(request: FileRequest): Request {
  const { at, node, key } = request;
  if (request.do === 'write') return { at, do: 'put', node, key, value: request.value, text: `write ${key} = ${request.value}` };
  if (request.do === 'add') return { at, do: 'add', node, key, value: String(request.by), text: `add ${request.by} to ${key}` };
  return { at, do: request.do, node, key, value: '', text: `${request.do} ${key}` };
}

export function toFileRequest({ at, do: action, node, key, value }: Request): FileRequest {
  if (action === 'add') return { at, do: action, node, key, by: Number(value) };
  return action === 'read' || action === 'remove' ? { at, do: action, node, key } : { at, do: 'write', node, key, value };
}
