/** A conditional update (a claim) suppresses `repo-check-then-update` only if it really stops a second request. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../../core/elixir/extract';
import { lint } from '../../../../../../core/lint/linter';
import rule from '../../../../../../core/rules/race/repo-check-then-update';
import { parsedProject } from '../../../../../support/project';

const extract = await createExtractor();
const claim = 'Repo.update_all(from(b in Booking, where: b.id == ^booking.id and b.state == "paid"), set: [state: "refunding"])';
const pay = 'Req.post("https://pay.example/refunds", json: %{id: booking.id})';
const checked = `case ${claim} do\n{1, _} -> {:ok, :mine}\n{0, _} -> {:error, :taken}\nend`;
const multi = `Ecto.Multi.new() |> Ecto.Multi.run(:claim, fn repo, _ -> ${checked.replace('Repo', 'repo')} end)`;

const moduleOf = (body: string, helper = 'nil') => `defmodule Shop do
  def refund(%Booking{state: "paid"} = booking, other) do
    ${body}
    booking |> Ecto.Changeset.change(state: "refunded") |> Repo.update()
  end
  defp claim(booking, other) do
    ${helper}
  end
end`;

function countIn(text: string) {
  const file = extract('lib/shop.ex', text);
  const context = { rpcWrappers: [], project: parsedProject({ facts: [file] }) };
  const { findings, failures } = lint(file, { rules: [rule], context, levelOf: () => 'warning' });
  assert.deepEqual(failures, []);
  return findings.length;
}

const safe = [
  moduleOf(`{1, _} = ${claim}\n${pay}`),
  moduleOf(`with {1, _} <- ${claim}, do: ${pay}`),
  moduleOf(`case claim(booking, other) do\n{1, _} -> ${pay}\n_ -> :taken\nend`, claim),
  moduleOf(`with {:ok, _} <- claim(booking, other), do: ${pay}`, checked),
  moduleOf(`result = claim(booking, other)\n{:ok, _} = result\n${pay}`, `${multi} |> Repo.transaction()`),
  moduleOf(`${multi} |> Ecto.Multi.run(:pay, fn _, _ -> ${pay} end) |> Repo.transaction()`),
  moduleOf(`query = Booking |> where([b], b.id == ^booking.id and b.state == "paid")
    {1, _} = Repo.update_all(query, set: [state: "refunding"])\n${pay}`),
];

test('a side effect that follows a successful claim is not reported', () => {
  for (const text of safe) assert.equal(countIn(text), 0, text);
});

const faults = {
  'the state is not checked': [' and b.state == "paid"', ''],
  'the state is only one alternative': [' and b.state', ' or b.state'],
  'a later condition widens the query': ['== "paid"),', '== "paid", or_where: b.forced),'],
  'the state stays': ['"refunding"', '"paid"'],
  'another field is set': ['set: [state:', 'set: [note:'],
  'another row is claimed': ['^booking.id', '^other.id'],
  'the helper gets another row': ['claim(booking, other),', 'claim(other, booking),'],
  'the count is ignored': ['{1, _}', '{_, _}'],
  'losing counts as success': ['{:error, :taken}', '{:ok, :taken}'],
  'the result is ignored': ['{:ok, _}', '_'],
  'the step comes first': ['= booking, other) do', `= booking, other) do\n${pay}`],
  'the claim is optional': [`{1, _} = ${claim}`, `if other, do: {1, _} = ${claim}`],
  'a success can bypass the claim': [checked, `with nil <- other do\n${checked}\nend`],
  'another success does not match': [checked, `with {:ok, nil} <- other do\n${checked}\nend`],
  'a success does not match :ok': [checked, `with :ok <- other do\n${checked}\nend`],
  'the later update lets the row be claimed again': ['b.state == "paid"', 'b.state != "refunding"'],
} as const;

for (const [name, [right, wrong]] of Object.entries(faults)) {
  test(`repo-check-then-update is reported despite a claim if ${name}`, () => {
    const texts = safe.filter((text) => text.includes(right)).map((text) => text.replace(right, wrong));
    assert.ok(texts.length > 0);
    for (const text of texts) assert.equal(countIn(text), 1, text);
  });
}
