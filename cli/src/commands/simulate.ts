/** `netsplit simulate`: simulates the effect of a partition on a replicated component. */

import { limits } from '../../../core/text/limits';
import { didYouMean } from '../../../core/text/nearest';
import { timelineFile } from '../../../design/simulate/draw';
import { faultScripts } from '../../../design/simulate/fault-scripts';
import { fromFile } from '../../../design/simulate/file/format';
import { presetNamed, presets } from '../../../design/simulate/file/presets';
import { fileKind, protocols } from '../../../design/simulate/file/protocols';
import { reportOf } from '../../../design/simulate/file/report';
import { simulationModels } from '../../../design/simulate/models';
import { largestSeed, parseScenario } from '../../../design/simulate/parse';
import { buildScenario, scenarioFor, scenarioOrPreset } from '../../../design/simulate/scenario-for';
import { renderText } from '../../../design/simulate/text';
import type { Scenario } from '../../../design/simulate/types';
import { judge, simulate as runScenario } from '../../../design/simulate/verdict';
import { Failure } from '../failure';
import { readDataFile } from '../files/data-file';
import { asChoice, describeFlags, type Flags, formatOf, helpFlag, type ParsedArguments, readIntegerFlag } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { type Colours, coloursFor, printableLines } from '../terminal/text';
import { defineCommand } from './command';

const flags: Flags = {
  nodes: { value: 'N', help: 'number of nodes, 2 to 9' },
  story: { value: 'STORY', help: `the failure to simulate instead of the default for WAY: ${Object.keys(faultScripts).join(', ')}` },
  scenario: { value: 'FILE', help: 'run the scenario in this .json or .yaml file' },
  preset: { value: 'NAME', help: 'run a built-in scenario' },
  presets: { help: 'list the built-in scenarios' },
  seed: { value: 'N', help: `seed for latencies and timeouts, 0 to ${largestSeed} (default: 1)` },
  format: { value: 'FORMAT', help: 'text, json or svg (default: text); for --presets, text or json' },
  ...helpFlag,
};

const help = `Simulate a partition: which requests succeed on each side, what happens when it heals, and whether the guarantee holds.

Usage: netsplit simulate                     list what can be simulated
       netsplit simulate WAY [KIND] [FLAG…]  \`netsplit simulate delta-crdt cart\`
       netsplit simulate --scenario FILE [FLAG…]
       netsplit simulate --preset NAME [FLAG…]
       netsplit simulate --presets

Flags:
${describeFlags(flags)}

WAY is a replication approach and KIND a use case. The same scenario with the same seed always gives the same output.

A scenario file, in YAML:
  protocol: raft  # ${Object.keys(protocols).join(', ')}
  nodes: 3        # n1, n2, n3
  steps:          # cut, split, heal, crash, restart, freeze, thaw, clock, drift; write, add, remove, read
    - { at: 1000, do: drift, node: n2, rate: 1.5 }
    - { at: 2000, do: cut, link: [n2, n1], oneWay: true }
    - { at: 2100, do: write, node: n1, key: x, value: "1" }
    - { at: 7000, do: heal }

Exit status: 0 the simulation ran, whatever the outcome; 2 error.
`;

export const simulate = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [way, kind, extra] = parsed.positionals;
  if (extra !== undefined) throw new Failure(`\`netsplit simulate\` takes WAY and KIND, got the extra argument \`${extra}\`.`);
  const sources = [...(way === undefined ? [] : [way]), ...['scenario', 'preset', 'presets'].filter(parsed.has).map((flag) => `--${flag}`)];
  if (sources.length > 1) throw new Failure(`\`${sources[0]}\` cannot be combined with \`${sources[1]}\`.`);
  if (sources.length === 0 || parsed.has('presets')) {
    const unused = ['nodes', 'story', 'seed'].find(parsed.has);
    if (unused) throw new Failure(`\`--${unused}\` needs something to simulate: \`netsplit simulate\` lists the choices.`);
    const colours = coloursFor(host.stdout, host.env);
    host.stdout.write(parsed.has('presets') ? listPresets(formatOf(parsed, ['text', 'json'], 'text'), colours) : listApproaches(colours));
    return 0;
  }
  const format = formatOf(parsed, ['text', 'json', 'svg'], 'text');
  const scenario = way === undefined ? storedScenario(parsed, host) : scenarioForApproach(way, kind, parsed);
  host.stdout.write(runAndRender(withSeed(scenario, parsed.value('seed')), format));
  return 0;
}

function runAndRender(scenario: Scenario, format: 'text' | 'json' | 'svg'): string {
  const trace = runScenario(scenario);
  if (format === 'svg') return printableLines(timelineFile(scenario, trace));
  const verdict = judge(scenario, trace);
  if (format === 'text') return printableLines(renderText(scenario, trace, verdict));
  return versionedJson(scenario.kind === fileKind ? { ...reportOf(scenario, trace), verdict } : { scenario, verdict, ...trace });
}

function versionedJson(fields: object): string {
  return `${JSON.stringify({ version: 1, ...fields }, null, 2)}\n`;
}

function scenarioForApproach(way: string, kind: string | undefined, parsed: ParsedArguments): Scenario {
  const known = scenarioOrPreset(way);
  if (!known)
    throw new Failure(
      `there is no \`${way}\` to simulate.${didYouMean(way, Object.keys(simulationModels))} \`netsplit simulate\` lists the choices.`,
    );
  if (known.kind === fileKind) {
    if (kind !== undefined) throw new Failure(`\`${way}\` is a preset and takes no kind; got \`${kind}\`.`);
    rejectNodesAndStoryFlags(parsed);
    return known;
  }
  if (kind !== undefined && !scenarioFor(way, kind))
    throw new Failure(`\`${way}\` cannot be simulated with \`${kind}\`. Expected one of ${simulationModels[way]?.kinds.join(', ')}.`);
  const [nodes = known.nodes, story] = [readIntegerFlag(parsed, 'nodes', limits.simulatedNodes), parsed.value('story')];
  return buildScenario(way, kind ?? known.kind, nodes, story && asChoice(story, Object.keys(faultScripts), '`--story`'));
}

/** The scenario of `--scenario` or `--preset`. */
function storedScenario(parsed: ParsedArguments, host: Host): Scenario {
  rejectNodesAndStoryFlags(parsed);
  const id = parsed.value('preset');
  if (id !== undefined) {
    const preset = presetNamed(id);
    if (preset) return fromFile(preset.scenario);
    const hint = didYouMean(
      id,
      presets.map((one) => one.id),
    );
    throw new Failure(`there is no preset \`${id}\`.${hint} \`netsplit simulate --presets\` lists the presets.`);
  }
  const data = readDataFile(parsed.value('scenario') ?? '', 'a scenario', host.cwd);
  const result = parseScenario(data.value);
  return 'errors' in result ? data.refuse(result.errors) : result.scenario;
}

function rejectNodesAndStoryFlags(parsed: ParsedArguments): void {
  const flag = ['nodes', 'story'].find(parsed.has);
  if (flag) throw new Failure(`\`--${flag}\` does not apply to a scenario file or a preset, which has its own nodes and steps.`);
}

function withSeed(scenario: Scenario, seed: string | undefined): Scenario {
  if (seed === undefined) return scenario;
  if (!/^\d+$/.test(seed) || Number(seed) > largestSeed)
    throw new Failure(`\`--seed\` must be a whole number from 0 to ${largestSeed}; got \`${seed}\`.`);
  return { ...scenario, seed: Number(seed) };
}

function listPresets(format: 'text' | 'json', colours: Colours): string {
  if (format === 'json') return versionedJson({ presets });
  const width = Math.max(...presets.map(({ id }) => id.length));
  return presets.map(({ id, title, description }) => `${colours.bold(id.padEnd(width))}  ${title}. ${colours.dim(description)}\n`).join('');
}

function listApproaches(colours: Colours): string {
  const all = Object.entries(simulationModels);
  const width = Math.max(...all.map(([id]) => id.length));
  return all
    .map(([id, { title, kinds }]) => `${colours.bold(id.padEnd(width))}  ${title} ${colours.dim(`(${kinds.join(', ')})`)}\n`)
    .join('');
}
