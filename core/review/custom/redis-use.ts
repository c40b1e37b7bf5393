/** Whether a project sends commands to Redis, or only speaks its protocol. */

import type { Code } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import { redisClients, redisModules } from '../../libraries/redis';

export const hasRedisClient = (code: Code): boolean => code.filesWith([redisClients]).length > 0 && !onlyParsesRedis(code);

/** The code takes the protocol's parser from a client library, and nothing else. */
export function onlyParsesRedis(code: Code): boolean {
  const modules = code.gather([redisModules.words], clientModulesIn);
  return modules.length > 0 && modules.every((module) => redisModules.codecs.test(module));
}

const clientModulesIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => {
    const module = e.kind === 'alias' ? e.name : e.kind === 'call' || e.kind === 'capture' ? e.module : undefined;
    return module !== undefined && redisModules.all.test(module) ? module : [];
  });
