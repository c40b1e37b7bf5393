/** The settings of the editor as flags of `netsplit race` and `netsplit drill`. */
import { ways } from '../../webview/wording';
import { exploreFlag, type RunKind, type ToolName, tools } from './tools';

export interface Settings {
  readonly args: readonly string[];
  /** For the confirmation: a line for each setting that is set. */
  readonly described: readonly string[];
}

function namesFlag(args: readonly string[], flag: string): boolean {
  return args.some((each) => each === flag || each.startsWith(`${flag}=`));
}

/** `read` returns the value of a setting after `netsplit.`. A flag in `arguments` wins over the setting for it, unless that is a list. */
export function settingsOf(tool: RunKind, read: (setting: string) => unknown): Settings {
  const valuesOf = (setting: string) => [read(setting) ?? []].flat().map(String);
  const own = valuesOf(`${tool}.arguments`);
  const set = Object.entries(ways[tool]).flatMap(([name, { setting }]) => {
    const value = setting && read(setting);
    if (!setting || !value || (!Array.isArray(value) && namesFlag(own, `--${name}`))) return [];
    const values = valuesOf(setting).filter((each) => each !== '');
    const args = value === true ? [`--${name}`] : values.map((each) => `--${name}=${each}`);
    return args.length > 0 ? [{ args, line: `netsplit.${setting}: ${values.join(', ')}` }] : [];
  });
  return {
    args: [...set.flatMap(({ args }) => args), ...own],
    described: [...set.map(({ line }) => line), ...(own.length > 0 ? [`Arguments from the settings: ${own.join(' ')}`] : [])],
  };
}

/** The flags that shape an exploration. Each has a value. */
const shaping = ['--explore-with', '--explore-without', '--seed'];

/** Those of a job, then those of the settings. No setting makes a drill explore, so running all tests never does. */
export function argumentsOf(tool: ToolName, ofJob: readonly string[], ofSettings: readonly string[]): readonly string[] {
  const isShaping = (each: string, index: number) => shaping.some((flag) => namesFlag([each], flag) || ofSettings[index - 1] === flag);
  const applies = (each: string, index: number) => each !== exploreFlag && (ofJob.includes(exploreFlag) || !isShaping(each, index));
  return [...ofJob, ...tools[tool].args, ...(tool === 'drill' ? ofSettings.filter(applies) : ofSettings)];
}
