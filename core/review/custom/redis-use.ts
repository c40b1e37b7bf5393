/** Distinguishes projects that send commands to Redis from those that only parse its protocol. */

import type { Code } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import { redisClients, redisModules } from '../../libraries/redis';

export const hasRedisClient = (code: Code): boolean => code.filesWith([redisClients]).length > 0 && !onlyParsesRedis(code);

/** Whether the code uses only the protocol parser of a Redis client library. */
export function onlyParsesRedis(code: Code): boolean {
  const modules = code.gather([redisModules.words], clientModulesIn);
  return modules.length > 0 && modules.every((module) => redisModules.codecs.test(module));
}

const clientModulesIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => {
    const module = e.kind === 'alias' ? e.name : e.kind === 'call' || e.kind === 'capture' ? e.module : undefined;
    return module !== undefined && redisModules.all.test(module) ? module : [];
  });
