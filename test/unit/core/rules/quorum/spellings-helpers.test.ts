/** Quorums whose total comes from another module. */
import { mixFile, moduleFile, testVariations } from '../../../../support/variations';

const members = '«[node() | Node.list()]¦Application.fetch_env!(:depot, :members)»';
const approval = (code: string) => moduleFile('Depot.Approval', `alias Depot.Members\n${code}`);

testVariations(
  'quorum-from-visible-nodes',
  { ...mixFile(), ...moduleFile('Depot.Members', `def all, do: ${members}\ndef size, do: length(all())`) },
  {
    'a list, piped': approval('def approved?(votes), do: length(votes) > Members.all() |> Enum.count() |> div(2)'),
    'a count': approval('def approved?(acks), do: acks * 2 > Members.size()'),
    'a named quorum': approval('def quorum, do: div(Members.size(), 2) + 1'),
    'a variable': approval('def approved?(votes) do\n  nodes = Members.all()\n  votes > div(length(nodes), 2)\nend'),
    'through a third module': {
      ...moduleFile('Depot', 'defdelegate size, to: Depot.Members'),
      ...approval('def quorum, do: div(Depot.size(), 2) + 1'),
    },
    'a helper that prefers the configured size': {
      ...moduleFile('Depot.Members', 'def size, do: if(n = Application.get_env(:depot, :size), do: n, else: length(Node.list()) + 1)'),
      ...approval('def quorum, do: div(Members.size(), 2) + 1'),
    },
  },
  { edits: true },
);
