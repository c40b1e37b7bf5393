/** Tests that a lost update gets an edit only if its callers, their plugs and hooks, and what its inserts write are known. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isReady } from '../../../../core/lint/conflicts';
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

function check(name: string, hasEdit: boolean, callers: readonly (string | Record<string, string>)[]): void {
  const isOffered = (code: string | Record<string, string>): boolean => {
    const files = typeof code === 'string' ? moduleFile('Depot.Hook', code) : code;
    const findings = findingsOf('repo-read-modify-write', { ...wallets, ...line, ...files });
    assert.equal(findings.length, 1, JSON.stringify(code));
    return findings[0]?.suggestions?.().some(isReady) ?? false;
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

check('no edit behind a message or a job, whose sender may have checked', false, [
  'use GenServer\ndef handle_cast({:credit, id}, state), do: {:noreply, Depot.Wallets.credit(id) && state}',
  'use Phoenix.LiveView\ndef handle_info({:paid, id}, socket), do: {:noreply, assign(socket, :wallet, Depot.Wallets.credit(id))}',
  'use Oban.Worker\ndef perform(%{args: %{"id" => id}}), do: Depot.Wallets.credit(id)',
  'def loop do\nreceive do\n{:credit, id} -> Depot.Wallets.credit(id)\nend\nend',
  'use GenServer\ndef init(id), do: {:ok, Depot.Wallets.credit(id)}',
  '@behaviour :gen_statem\ndef handle_event(:cast, {:credit, id}, _state, _data), do: {:keep_state, Depot.Wallets.credit(id)}',
  'use Phoenix.LiveComponent\ndef update(%{paid: id}, socket), do: {:ok, assign(socket, :wallet, Depot.Wallets.credit(id))}',
  'use Commanded.Event.Handler\ndef handle(%{id: id}, _metadata), do: Depot.Wallets.credit(id)',
]);

check("a client's own request keeps the edit", true, [
  'use Depot.Web, :controller\ndef create(conn, %{"id" => id}), do: json(conn, Depot.Wallets.credit(id))',
  'use Depot.Web, :live_view\ndef handle_event("pay", %{"id" => id}, socket), do: {:noreply, assign(socket, :wallet, Depot.Wallets.credit(id))}',
  'use Phoenix.Channel\ndef handle_in("pay", %{"id" => id}, socket), do: {:reply, {:ok, Depot.Wallets.credit(id)}, socket}',
  'use Ecto.Schema\ndef welcome(id), do: Depot.Wallets.credit(id)',
]);

const refuse = 'conn |> put_session(:return_to, conn.request_path) |> send_resp(409, "") |> halt()';
const gates = moduleFile(
  'Depot.Gates',
  `import Plug.Conn
  def marks(conn, _), do: if(Repo.get(Depot.Line, conn.params["ref"]), do: ${refuse}, else: Repo.insert!(%Depot.Line{}) && conn)
  def flags(conn, _), do: assign(conn, :repeated, not :ets.insert_new(:seen, {get_session(conn, :ref)}))
  def reads_line(conn, _), do: if(Repo.get(Depot.Line, conn.params["ref"]), do: ${refuse}, else: conn)
  def reads_table(conn, _), do: (Repo.exists?("lines") && halt(conn)) || conn
  def preloads(conn, _), do: if(Repo.preload(Repo.get(Depot.Token, 1), :lines).lines == [], do: conn, else: ${refuse})
  def reads_sum(conn, _), do: if(conn.assigns.wallet.balance > 0, do: ${refuse}, else: conn)
  def reads_token(conn, _), do: if(Repo.get(Depot.Token, conn.params["token"]), do: conn, else: ${refuse})
  def loads_user(conn, _) do
    Repo.insert!(%Depot.Token{})
    assign(conn, :current_user, Repo.get(Depot.Token, get_session(conn, :token)))
  end
  def loads_line(conn, _), do: assign(conn, :current_line, Repo.get(Depot.Line, get_session(conn, :ref)))
  def signs(conn, _), do: assign(conn, :token, Phoenix.Token.sign(conn, "user", get_session(conn, :id)))
  def subscribes(conn, _), do: Phoenix.PubSub.subscribe(Depot.PubSub, "news") && conn
  def call(conn, options), do: marks(conn, options)
  def on_mount(_, params, _session, socket), do: if(:ets.insert_new(:seen, {params}), do: {:cont, socket}, else: {:halt, socket})`,
);

const credit = 'Depot.Wallets.credit(id)';
const sale = `${credit}\nRepo.insert!(%Depot.Line{})`;

function web({ controller = '', pipeline = '', through = ':api', endpoint = '', session = '[]', used = '', step = credit }) {
  const isLive = session !== '[]' || controller.startsWith('on_mount');
  const head = isLive ? 'mount(%{"id" => id}, _session, _socket)' : 'create(conn, %{"id" => id})';
  return {
    ...gates,
    ...moduleFile('Depot.Token', 'use Ecto.Schema\nschema "tokens" do\nhas_many :lines, Depot.Line\nend'),
    ...moduleFile('Depot.Web', `defmacro __using__(_) do\nquote do\n${used}\nend\nend`),
    ...moduleFile(
      'Depot.Web.Pay',
      `use Depot.Web, ${isLive ? ':live_view' : ':controller'}\nimport Depot.Gates\n${controller}\ndef ${head} do\n${step}\nend`,
    ),
    ...moduleFile('Depot.Web.Endpoint', `use Phoenix.Endpoint\nplug Plug.Parsers\n${endpoint}\nplug Depot.Web.Router`),
    ...moduleFile(
      'Depot.Web.Router',
      `use Phoenix.Router
      import Depot.Gates
      pipeline :api do
        plug :accepts, ["json"]
        ${pipeline}
      end
      pipeline :other do
        plug :marks
      end
      scope "/", Depot.Web do
        pipe_through ${through}
        live_session :all, on_mount: ${session} do
          ${isLive ? 'live "/pay", Pay' : 'post "/pay", Pay, :create'}
        end
      end
      scope "/other", Depot.Web do
        pipe_through :other
        post "/", Other, :create
        live_session :other, on_mount: Depot.Gates do
          live "/page", Other
        end
      end`,
    ),
  };
}

const bonus = (head: string) => moduleFile('Depot.Bonus', `${head}, do: ${credit}`);

check('no edit behind a plug or a hook that may let the step through once', false, [
  web({ controller: 'plug :marks when action == :create' }),
  web({ controller: 'plug :flags' }),
  web({ controller: 'plug :reads_sum' }),
  web({ controller: 'on_mount Depot.Gates' }),
  web({ pipeline: 'plug Depot.Gates' }),
  web({ pipeline: 'plug OneAndDone.Plug' }),
  web({ pipeline: 'plug :reads_line', step: sale }),
  web({ pipeline: 'plug :reads_table', step: sale }),
  web({ pipeline: 'plug :preloads', step: sale }),
  web({ pipeline: 'plug :loads_line', step: sale }),
  web({ pipeline: 'plug :reads_line', step: `${credit}\n%Depot.Token{} |> Ecto.build_assoc(:lines) |> Repo.insert!()` }),
  web({ pipeline: 'plug :reads_line', step: `${credit}\nRepo.insert_all("lines", [%{kind: inspect(Depot.Token)}])` }),
  web({ through: '[:api, :other]' }),
  web({ through: '[:api, :marks]' }),
  web({ endpoint: 'plug Depot.Gates' }),
  web({ session: '[{Depot.Gates, :once}]' }),
  web({ used: 'plug Depot.Gates' }),
  web({ controller: 'def call(conn, options), do: conn |> marks([]) |> super(options)' }),
  { ...web({}), ...moduleFile('Depot.Routes', 'defmacro pay do\nquote do\npost "/pay", Depot.Web.Pay, :create\nend\nend') },
  { ...web({ pipeline: 'plug :marks\nplug :bonus', step: 'id' }), ...bonus('def bonus(conn, id)') },
  { ...web({ session: '[Depot.Gates, Depot.Bonus]', step: 'id' }), ...bonus('def on_mount(_, id, _session, _socket)') },
]);

check('a plug that tests no record of the step keeps the edit', true, [
  web({}),
  web({ pipeline: 'plug :reads_line' }),
  web({ pipeline: 'plug :reads_token', step: sale }),
  web({ pipeline: 'plug :loads_user', step: sale }),
  web({ pipeline: 'plug :loads_user', step: `${credit}\n%Depot.Token{} |> Ecto.build_assoc(:lines) |> Repo.insert!()` }),
  web({ pipeline: 'plug :signs\nplug :subscribes\nplug Cldr.Plug.PutLocale' }),
  { ...web({ controller: 'plug :reads_token when action == :bonus', step: 'id' }), ...bonus('def bonus(user, id)') },
  web({ used: 'import Plug.Conn' }),
]);

test("no edit of a store's counter whose old value a caller or a plug may test", () => {
  const get = 'Redix.command!(:redis, ["GET", "credits:#{id}"])';
  const counter = moduleFile(
    'Depot.Wallets',
    `def credit(id) do\nn = ${get}\nRedix.command!(:redis, ["SET", "credits:#{id}", String.to_integer(n || "0") + 100])\nend`,
  );
  const plug = `plug :first\ndef first(%{params: %{"id" => id}} = conn, _), do: if(${get}, do: halt(conn), else: conn)`;
  const offered = [web({}), web({ step: `if ${get} == nil, do: ${credit}` }), web({ controller: plug })].map((files) =>
    findingsOf('kv-get-then-put', { ...counter, ...files }).map(({ suggestions }) => suggestions?.().some(isReady)),
  );
  assert.deepEqual(offered, [[true], [false], [false]]);
});

for (const [rule, sum] of Object.entries({
  'ets-read-modify-write': '[{_, sum}] = :ets.lookup(:wallets, user)\n:ets.insert(:wallets, {user, sum + 100})',
  'mnesia-dirty-read-modify-write': '[{_, _, sum}] = :mnesia.dirty_read(:wallets, user)\n:mnesia.dirty_write({:wallets, user, sum + 100})',
  'crdt-read-modify-write': 'DeltaCrdt.put(Wallets, user, (DeltaCrdt.get(Wallets, user) || 0) + 100)',
}))
  test(`${rule} offers its edit only if the step records nothing else`, () => {
    const hasEdit = (caller: string): boolean => {
      const bonus = moduleFile('Depot.Bonus', `def add(user) do\n${sum}\n:ok\nend`);
      const [finding] = findingsOf(rule, { ...bonus, ...moduleFile('Depot.Hook', caller) });
      assert.ok(finding);
      return finding.fix !== undefined || (finding.suggestions?.().some(isReady) ?? false);
    };
    assert.ok(hasEdit('def claim(user), do: Depot.Bonus.add(user)'));
    assert.ok(!hasEdit('def claim(user), do: :ets.member(:claimed, user) or (Depot.Bonus.add(user) && :ets.insert(:claimed, {user}))'));
  });

check('an uncalled function of an Agent is no callback', true, ['use Agent\ndef pay(id), do: Depot.Wallets.credit(id)']);
