/** Scenario files that come with Netsplit: `netsplit simulate --presets`. The node n1 leads, or runs the process, at the start. */
import type { ScenarioFile } from './format';
import files from './presets.json';

export interface Preset {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  readonly scenario: ScenarioFile;
}

/** Raft survives the first five; each of the others shows an anomaly. A test validates them with the parser for user files. */
export const presets: readonly Preset[] = Object.entries(files).map(([id, file]) => ({
  id,
  title: file.name,
  description: file.description,
  scenario: file as ScenarioFile,
}));

export function presetNamed(id: string): Preset | undefined {
  return presets.find((one) => one.id === id);
}
