/** Tests that a lost update gets an edit only if its callers, and what its inserts write, are known. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { findingsOf, moduleFile } from '../../../support/variations';

const wallets = moduleFile(
  'Depot.Wallets',
  `def credit(id) do
    wallet = Repo.get!(Wallet, id)
    wallet |> Ecto.Changeset.change(balance: wallet.balance + 5) |> Repo.update!()
  end`,
);

const line = moduleFile(
  'Depot.Line',
  `use Ecto.Schema
  import Ecto.Changeset
  schema "lines" do
    field :kind, :string
    belongs_to :wallet, Wallet
    has_one :voucher, Voucher
    has_many :notes, Note
  end
  def changeset(line, attrs), do: line |> cast(attrs, [:kind]) |> cast_assoc(:notes) |> validate_required([:kind])
  def redeeming(line, voucher), do: line |> change() |> put_assoc(:voucher, change(voucher, used: true))`,
);

function check(name: string, hasEdit: boolean, callers: readonly string[]): void {
  const isOffered = (code: string): boolean => {
    const findings = findingsOf('repo-read-modify-write', { ...wallets, ...line, ...moduleFile('Depot.Hook', code) });
    assert.equal(findings.length, 1, code);
    return findings[0]?.suggestions?.().some((suggestion) => suggestion.class !== 'lab') ?? false;
  };
  test(name, () =>
    assert.deepEqual(
      callers.filter((code) => isOffered(code) !== hasEdit),
      [],
    ),
  );
}

const once = (call: string) => `
  @wallets Application.compile_env(:depot, :wallets)
  def pay(id, ref, module, action, args) do
    unless Repo.get_by(Receipt, ref: ref) do
      ${call}
      Repo.insert!(%Receipt{ref: ref})
    end
  end`;

check('no edit if a caller may be hidden', false, [
  once('@wallets.credit(id)'),
  once('Application.fetch_env!(:depot, :wallets).credit(id)'),
  once('Enum.each([id], &module.credit/1)'),
  once('apply(@wallets, :credit, args)'),
  once('apply(Depot.Wallets, action, args)'),
  once('Task.Supervisor.start_child(Depot.Tasks, Depot.Wallets, :credit, [id])'),
  once(':erpc.call(node(), module, :credit, args)'),
  once('Depot.Jobs.run({@wallets, :credit, [id]})'),
  once('Depot.Jobs.run(%{module: Depot.Wallets, function: :credit})'),
  `${once('apply(module, action, args)')}\ndef actions, do: [:credit]`,
  'defmacro top_up(id), do: quote(do: Depot.Wallets.credit(unquote(id)))',
]);

check('no edit if the step is too large to read', false, [
  Array.from({ length: 201 }, (_, n) => `def pay${n}(id), do: Depot.Wallets.credit(id)`).join('\n'),
]);

check('the same name for something else keeps the edit', true, [
  once('Depot.Cards.credit(id)'),
  once('module.credit(id, ref)'),
  once('module.debit(id)'),
  once('apply(module, action, args)'),
  once('Task.Supervisor.start_child(Depot.Tasks, Depot.Cards, :credit, [id])'),
  once('Depot.Log.record(id, :credit, ref)'),
  once('send(self(), {:credit, %{id: id, kind: :credit, credit: ref.credit}})'),
  'post "/credit", Depot.Wallets, :credit',
]);

const inserting = (insert: string) => `
  import Ecto.Changeset
  alias Depot.Line
  def pay(id, attrs, voucher, options) do
    wallet = Depot.Wallets.credit(id)
    ${insert}
  end
  defp upsert, do: [on_conflict: :replace_all]
  defp quiet, do: [on_conflict: :nothing]`;

check('no lock beside an insert that may change a row', false, [
  inserting('Repo.insert!(%Line{}, upsert())'),
  inserting('Repo.insert!(%Line{}, options)'),
  inserting('Repo.insert!(%Line{}, [returning: true] ++ upsert())'),
  inserting('Repo.insert_all(Line, [attrs], options)'),
  inserting('Ecto.Multi.new() |> Ecto.Multi.insert(:line, %Line{}, options) |> Repo.transaction()'),
  inserting('Repo.insert!(Line.redeeming(%Line{}, voucher))'),
  inserting('%Line{} |> change() |> put_assoc(:voucher, voucher) |> Repo.insert!()'),
  inserting('%Line{} |> change() |> put_assoc(:wallet, change(wallet, paid: true)) |> Repo.insert!()'),
  inserting('Repo.insert!(%Line{voucher: voucher})'),
  inserting('Repo.insert!(change(%Line{}, coupon: change(voucher, used: true)))'),
  inserting('Repo.insert!(attrs)'),
]);

check('a plain insert keeps the lock', true, [
  inserting('Repo.insert!(%Line{wallet_id: wallet.id, kind: :credit}, quiet())'),
  inserting('Repo.insert_all(Line, [attrs], returning: true)'),
  inserting('%Line{} |> Line.changeset(attrs) |> Repo.insert!()'),
  inserting('wallet |> Ecto.build_assoc(:lines) |> Line.changeset(attrs) |> Repo.insert!()'),
  inserting('%Line{} |> change(kind: "credit") |> put_assoc(:wallet, wallet) |> Repo.insert!()'),
  inserting('Repo.insert!(%Line{notes: [%Note{text: "paid"}]})'),
  inserting('Ecto.Multi.new() |> Ecto.Multi.insert(:line, fn _ -> Line.changeset(%Line{}, attrs) end) |> Repo.transaction()'),
]);
