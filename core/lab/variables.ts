/** The environment variables that VS Code's settings give to races and drills, in the editor and in its MCP server. */

type ToolName = 'race' | 'drill';
export type Variables = Readonly<Record<string, string>>;
type Environment = Readonly<Record<string, string | undefined>>;

/** The variable in which VS Code passes both settings to its MCP server, as the JSON of `{ race, drill }`. */
export const mcpVariablesName = 'NETSPLIT_MCP_ENV';

/** The variable with the socket on which VS Code gives its MCP server the environment of the user's shell. */
export const mcpShellName = 'NETSPLIT_MCP_SHELL';
export type ShellReply = { readonly variables: Variables } | { readonly error: string };

/** The variable in which VS Code and the MCP server name themselves to the command that they start. */
export const frontEndName = 'NETSPLIT_FRONT_END';

/** The variable that carries a project's `NODE_OPTIONS` past the Node that runs a command. */
export const projectNodeOptionsName = 'NETSPLIT_NODE_OPTIONS';

/**
 * The environment of a command's process, which gets the `NODE_OPTIONS` of `own`: VS Code's Node refuses some that projects set, such as
 * `--openssl-legacy-provider`. The command restores the project's for the programs that it starts.
 */
export function withOwnNodeOptions(project: Environment, own: Environment): Environment {
  return { ...project, NODE_OPTIONS: own.NODE_OPTIONS, [projectNodeOptionsName]: project.NODE_OPTIONS ?? '' };
}

/** Reads an `env` setting, in which users also write numbers. */
export const variablesOf = (setting: object | undefined): Variables =>
  Object.fromEntries(Object.entries(setting ?? {}).map(([name, value]) => [name, String(value)]));

/**
 * Merges the environment variables for `verify`. The race variables are included even for drills, because the tests need them. Returns a
 * `conflict` if races and drills both run and need different values.
 */
export function verifyVariables(
  used: readonly ToolName[],
  { race, drill }: Readonly<Record<ToolName, Variables>>,
): { readonly env: Variables } | { readonly conflict: string } {
  if (!used.includes('drill')) return { env: race };
  const { MIX_ENV: _, ...forTests } = race;
  const differs = (name: string) => race[name] !== drill[name];
  const conflict = ['MIX_ENV', ...Object.keys(race).filter((name) => name in drill)].find(differs);
  return conflict && used.includes('race') ? { conflict } : { env: { ...forTests, ...drill } };
}
