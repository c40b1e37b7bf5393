/** Who else writes a table of this node. */

import { spotOf } from '../../../analysis/linking';
import type { FileFacts } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import type { Finding } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';

/** A race needs two processes. The callers of a package are not known. */
export function unlessOneWriter(file: FileFacts, write: Call, project: ProjectFacts | undefined): Pick<Finding, 'unless'> {
  const call = project && !project.package && spotOf(file, write);
  const conditions = ['one server runs it', 'its callers hold a lock'] as const;
  return call ? { unless: conditions.map((unless) => ({ unless, call })) } : {};
}
