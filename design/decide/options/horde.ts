import { horde as library, quorumDefect } from '../../../core/libraries/horde';
import type { Option } from '../option';

export const horde: Option = {
  name: 'Horde',
  sentence: (it) => `Run ${it} under Horde, which starts them on another node when theirs stops.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  late: ['seconds', 'Names are copied in the background: another node may not find a process that has just started.'],
  far: 'Every change is sent to every member, in every region.',
  most: {
    nodes: [30, 'every member is told of every process'],
    count: [20_000, 'every member knows every process'],
    writesPerSecond: [500, 'every member is told of every start and stop'],
  },
  least: { nodes: [2, 'on one node a local `Registry` does it'] },
  partition: library.partition,
  steps: [
    'Set `members: :auto` on the registry and the supervisor, on every node.',
    'Answer `:ignore` from `start_link/1` when the name is taken, and handle `{:EXIT, _, {:name_conflict, _, _, _}}`.',
    'Save the state outside: Horde starts the process again, without it.',
  ],
  watch: [
    'After a partition one of the two is killed, with its state: it may be the better one.',
    'Processes that every node starts at boot collide as soon as two nodes meet.',
    `Its quorum distribution does not stop the smaller side up to ${quorumDefect.until}.`,
  ],
  references: library.references,
};
