/** Spares a test that needs a private cache the compilation of the agent. */
import { cpSync, existsSync } from 'node:fs';
import path from 'node:path';
import { cacheHome } from './lab';

/** Copies the agents that the shared cache has so far into another `XDG_CACHE_HOME`, and returns that directory. */
export function copyAgentsTo(home: string): string {
  const agents = 'netsplit/lab/agents';
  // Other tests' locks, staging directories and partial files can disappear during the copy.
  const filter = (file: string) => !/\.lock$|^netsplit-run-|\.beam\.\d+$/.test(path.basename(file));
  if (existsSync(path.join(cacheHome, agents))) cpSync(path.join(cacheHome, agents), path.join(home, agents), { recursive: true, filter });
  return home;
}
