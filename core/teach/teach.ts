/** The entry point for explanatory hovers on quorums and on calls that reach other nodes. */
import type { FileFacts } from '../elixir/facts';
import type { ProjectFacts } from '../project/project';
import { callLessonAt } from './calls';
import type { Lesson } from './lesson';
import { quorumLessonAt } from './quorum';

/**
 * Returns the hover at `offset`. A call wins over a quorum expression that contains it. With `project`, the hover reflects its
 * configuration and cluster size.
 */
export function lessonAt(file: FileFacts, offset: number, project?: ProjectFacts): Lesson | undefined {
  return callLessonAt(file, offset, project) ?? quorumLessonAt(file, offset, project);
}
