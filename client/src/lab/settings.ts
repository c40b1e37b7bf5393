/** Converts the editor's settings to flags of `netsplit race` and `netsplit drill`. */
import { bootOptions, type LabOption, labOptions } from '../../../core/lab/options';
import { exploreFlag, type RunKind, type ToolName, tools } from './tools';

export interface Settings {
  readonly args: readonly string[];
  /** One line per active setting, for the consent dialog. */
  readonly described: readonly string[];
}

/** The values of a setting that is meant to be a list. A single value counts as a list of one. */
export const listOf = (value: unknown): readonly string[] => [value ?? []].flat().map(String);

function includesFlag(args: readonly string[], flag: string): boolean {
  return args.some((each) => each === flag || each.startsWith(`${flag}=`));
}

/**
 * `read` takes a setting's name without the `netsplit.` prefix. A flag in the `arguments` setting overrides its dedicated setting, unless
 * that is a list.
 */
export function settingsOf(tool: RunKind, read: (setting: string) => unknown): Settings {
  const valuesOf = (setting: string) => listOf(read(setting));
  const own = valuesOf(`${tool}.arguments`);
  const options: Readonly<Record<string, LabOption>> = tool === 'twoNodes' ? bootOptions : labOptions[tool];
  const set = Object.entries(options).flatMap(([name, { setting }]) => {
    const value = setting && read(setting);
    if (!setting || !value || (!Array.isArray(value) && includesFlag(own, `--${name}`))) return [];
    const values = valuesOf(setting).filter((each) => each !== '');
    const args = value === true ? [`--${name}`] : values.map((each) => `--${name}=${each}`);
    return args.length > 0 ? [{ args, line: `netsplit.${setting}: ${values.join(', ')}` }] : [];
  });
  return {
    args: [...set.flatMap(({ args }) => args), ...own],
    described: [...set.map(({ line }) => line), ...(own.length > 0 ? [`Arguments from the settings: ${own.join(' ')}`] : [])],
  };
}

/** Flags that apply only with `--explore`. Each takes a value. */
const exploreOnlyFlags = ['--explore-with', '--explore-without', '--seed'];

/** Combines the job's arguments with those from the settings. `--explore` is dropped from the settings, so a drill file never explores. */
export function mergeJobAndSettingArguments(tool: ToolName, ofJob: readonly string[], ofSettings: readonly string[]): readonly string[] {
  const isShaping = (each: string, index: number) =>
    exploreOnlyFlags.some((flag) => includesFlag([each], flag) || ofSettings[index - 1] === flag);
  const applies = (each: string, index: number) => each !== exploreFlag && (ofJob.includes(exploreFlag) || !isShaping(each, index));
  return [...ofJob, ...tools[tool].args, ...(tool === 'drill' ? ofSettings.filter(applies) : ofSettings)];
}
