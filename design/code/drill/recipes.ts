/** Helpers for recipes that include a drill file. */

import { drillVariable } from '../names';
import type { Recipe, RecipeFile } from '../recipe';

export const drillPath = 'test/netsplit/thing.drill.exs';

/** An Elixir expression for the list of the drill's nodes, for use in the `settings` of `withDrill`. */
export const drillNodesExpression = 'Enum.map(String.split(nodes, ","), &String.to_atom/1)';

/**
 * Adds a drill file to a recipe. Use it only for a drill that has passed on the generated code. `settings` are `config` calls that override
 * those of the Mix environment during a drill.
 */
export function withDrill(recipe: Recipe, template: string, settings?: string): Recipe {
  // The lab blocks this machine's services, except the databases that it creates.
  const drillFlags = recipe.needs?.includes('redix') ? ['--allow-host', 'localhost:6379'] : [];
  const command = ['netsplit drill', ...drillFlags].join(' ');
  const drill: RecipeFile = [drillPath, template, `\`${command}\` runs this test of partitions and node failures.`];
  return { ...recipe, drillFlags, pieces: [...recipe.pieces, ...(settings === undefined ? [] : [drillConfigFile(settings)]), drill] };
}

function drillConfigFile(settings: string): RecipeFile {
  const inDrill = `config_env() in [:dev, :test] && System.get_env("${drillVariable}")`;
  const condition = `${settings.includes(drillNodesExpression) ? 'nodes = ' : ''}${inDrill}`;
  const text = `import Config\n\n# In the nodes of \`netsplit drill\`, and never in production.\nif ${condition} do\n${settings.replace(/^(?=.)/gm, '  ')}\nend\n`;
  return ['config/runtime.exs', text, 'Configures the test nodes of `netsplit drill`.'];
}
