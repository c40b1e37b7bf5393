/** Parses and validates a scenario from a file, a command argument or a message. */

import { previewJson } from '../../core/text/json-preview';
import { limits } from '../../core/text/limits';
import { isMapping } from '../decide/situation';
import { faultScripts } from './fault-scripts';
import { fromFile, type ScenarioFile } from './file/format';
import { protocols } from './file/protocols';
import { simulationModels } from './models';
import { maxRunMs, nodeNames, type Scenario } from './types';

export interface ScenarioError {
  /** The location of the error, such as `steps[2].node`. Empty for the whole input. */
  readonly path: string;
  readonly message: string;
}

export const largestSeed = 0xffffffff;

type Fields = Readonly<Record<string, unknown>>;
type Validator = (value: unknown, path: string) => readonly ScenarioError[];
type Shape = Readonly<Record<string, Validator>>;

/** Accepts both scenario formats: one with a `protocol` key, and one with `way` and `kind` keys. */
export function parseScenario(input: unknown): { readonly scenario: Scenario } | { readonly errors: readonly ScenarioError[] } {
  if (!isMapping(input)) return { errors: expectedError('an object with `protocol`, `nodes` and `steps`', input, '') };
  const hasWay = 'way' in input && !('protocol' in input);
  const errors = record(hasWay ? modelShape(input) : protocolShape(input))(input, '');
  if (errors.length > 0) return { errors };
  if (hasWay) return { scenario: input as unknown as Scenario };
  const options =
    isMapping(input.options) && Object.fromEntries(Object.entries(input.options).map(([name, value]) => [name, String(value)]));
  return { scenario: fromFile({ ...input, ...(options && { options }) } as unknown as ScenarioFile) };
}

/** Like `parseScenario`, but returns undefined for invalid input. */
export function readScenario(input: unknown): Scenario | undefined {
  const parsed = parseScenario(input);
  return 'scenario' in parsed ? parsed.scenario : undefined;
}

function protocolShape(input: Fields): Shape {
  const protocol = lookUp(protocols, input.protocol);
  const key = nonEmptyStringValidator;
  const all: Readonly<Record<string, Shape>> = {
    write: { key, value: nonEmptyStringValidator },
    add: { key, by: integerBetween(-1e6, 1e6) },
    remove: { key },
    read: { key },
  };
  const requests = Object.fromEntries(Object.entries(all).filter(([name]) => protocol?.requests.includes(name) ?? true));
  // YAML makes a boolean of `majority: true`, and a number of `batch: 1`.
  const option = (values: readonly string[]): Validator =>
    optional((value, path) => oneOf(values)(typeof value === 'object' ? value : String(value), path));
  const options = Object.fromEntries(Object.entries(protocol?.options ?? {}).map(([name, values]) => [name, option(values)]));
  return {
    protocol: oneOf(Object.keys(protocols)),
    options: optional(protocol ? record(options) : () => []),
    nodes: integerBetween(1, 9),
    ...commonShape(input, [], requests),
  };
}

function modelShape(input: Fields): Shape {
  const way = lookUp(simulationModels, input.way);
  const anyText = predicateValidator('a string', (value) => typeof value === 'string');
  const request = { key: anyText, value: anyText, text: anyText };
  return {
    way: oneOf(Object.keys(simulationModels)),
    kind: way ? oneOf(way.kinds) : () => [],
    story: optional(oneOf(Object.keys(faultScripts))),
    nodes: integerBetween(limits.simulatedNodes.least, limits.simulatedNodes.most),
    ...commonShape(input, way?.database ? ['db'] : [], { take: request, put: request, add: request, read: request }),
  };
}

function commonShape(input: Fields, machines: readonly string[], requests: Readonly<Record<string, Shape>>): Shape {
  const valid = (value: unknown, high: number): number => (integerBetween(1, high)(value, '').length === 0 ? Number(value) : high);
  const node = oneOf([...nodeNames(valid(input.nodes, limits.simulatedNodes.most)), ...machines]);
  const link = chainValidators(
    predicateValidator('two different nodes, as [n1, n2]', (value) => Array.isArray(value) && value.length === 2 && value[0] !== value[1]),
    list(node),
  );
  const groups = chainValidators(
    list(list(node)),
    predicateValidator('each node in one group only', (value) => isUnique((value as readonly unknown[]).flat())),
  );
  const actions: Readonly<Record<string, Shape>> = {
    cut: { link, oneWay: optional(booleanValidator) },
    split: { groups },
    heal: { link: optional(link) },
    crash: { node },
    restart: { node },
    freeze: { node },
    thaw: { node },
    clock: { node, jump: integerBetween(-maxRunMs, maxRunMs) },
    drift: { node, rate: between(0.1, 10) },
    ...Object.fromEntries(Object.entries(requests).map(([name, shape]) => [name, { node, ...shape }])),
  };
  const action = oneOf(Object.keys(actions));
  const step: Validator = (value, path) => {
    if (!isMapping(value)) return expectedError('a step, as { at: 1000, do: heal }', value, path);
    const shape = lookUp(actions, value.do);
    return shape
      ? record({ at: integerBetween(0, valid(input.until, maxRunMs)), do: action, ...shape })(value, path)
      : action(value.do, `${path}.do`);
  };
  const duration = integerBetween(1, maxRunMs);
  const network = {
    latency: chainValidators(
      list(duration),
      predicateValidator(
        'the shortest and the longest time, as [1, 10]',
        (value) => Array.isArray(value) && value.length === 2 && value[0] <= value[1],
      ),
    ),
    loss: between(0, 1),
    duplicate: between(0, 1),
    tick: duration,
    reconnect: integerBetween(0, maxRunMs),
    preventOverlapping: booleanValidator,
    timeout: duration,
  };
  return {
    name: optional(nonEmptyStringValidator),
    description: optional(nonEmptyStringValidator),
    seed: optional(integerBetween(0, largestSeed)),
    until: optional(duration),
    network: optional(record(Object.fromEntries(Object.entries(network).map(([name, validator]) => [name, optional(validator)])))),
    steps: list(step),
  };
}

const nonEmptyStringValidator = predicateValidator(
  'a string that is not empty (put a number in quotes)',
  (value) => typeof value === 'string' && value !== '',
);
const booleanValidator = predicateValidator('true or false', (value) => typeof value === 'boolean');

function integerBetween(low: number, high: number): Validator {
  return predicateValidator(
    `a whole number from ${low} to ${high}`,
    (value) => Number.isInteger(value) && Number(value) >= low && Number(value) <= high,
  );
}

function between(low: number, high: number): Validator {
  return predicateValidator(`a number from ${low} to ${high}`, (value) => typeof value === 'number' && value >= low && value <= high);
}

function oneOf(choices: readonly string[]): Validator {
  return predicateValidator(`one of ${choices.join(', ')}`, (value) => choices.some((choice) => choice === value));
}

function optional(validator: Validator): Validator {
  return (value, path) => (value === undefined ? [] : validator(value, path));
}

/** Runs `second` only if `first` finds no errors. */
function chainValidators(first: Validator, second: Validator): Validator {
  return (value, path) => {
    const errors = first(value, path);
    return errors.length > 0 ? errors : second(value, path);
  };
}

function list(element: Validator): Validator {
  return (value, path) => {
    if (!Array.isArray(value)) return expectedError('a list', value, path);
    return value.length > limits.scenarioList.most
      ? expectedError(`at most ${limits.scenarioList.most} entries`, value, path)
      : value.flatMap((item, index) => element(item, `${path}[${index}]`));
  };
}

function record(shape: Shape): Validator {
  const names = Object.keys(shape);
  const message = names.length === 0 ? 'unknown field; none is allowed here' : `unknown field; expected one of ${names.join(', ')}`;
  return (value, path) => {
    if (!isMapping(value)) return expectedError('an object', value, path);
    const pathOf = (name: string): string => (path === '' ? name : `${path}.${name}`);
    return [
      ...Object.keys(value).flatMap((name) => (names.includes(name) ? [] : [{ path: pathOf(name), message }])),
      ...Object.entries(shape).flatMap(([name, validator]) => validator(value[name], pathOf(name))),
    ];
  };
}

function predicateValidator(what: string, accepts: (value: unknown) => boolean): Validator {
  return (value, path) => (accepts(value) ? [] : expectedError(what, value, path));
}

function expectedError(what: string, value: unknown, path: string): readonly ScenarioError[] {
  return [{ path, message: `expected ${what}, found ${previewJson(value)}` }];
}

function lookUp<Value>(table: Readonly<Record<string, Value>>, name: unknown): Value | undefined {
  return typeof name === 'string' && Object.hasOwn(table, name) ? table[name] : undefined;
}

function isUnique(values: readonly unknown[]): boolean {
  return new Set(values).size === values.length;
}
