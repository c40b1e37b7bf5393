/** Which lost updates get an edit without a run, in code as Phoenix generates it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isReady } from '../../../../../core/lint/conflicts';
import { correctedExampleOf } from '../../../../../core/lint/explain';
import { lint } from '../../../../../core/lint/linter';
import { lostUpdateRemedies } from '../../../../support/lost-update-page';
import { outcomeOfSuggestion, refusalText, suggestionContextOf } from '../../../../support/suggestions';

const module = (name: string, body: string) => `defmodule Shop.${name} do\n${body}\nend\n`;

const schema = module(
  'Member',
  `use Ecto.Schema
  import Ecto.Changeset

  schema "members" do
    field :credits, :integer
    field :welcomed, :boolean
    field :active, :boolean
    has_many :rewards, Shop.Claim
  end

  def changeset(member, attrs), do: cast(member, attrs, [:credits, :welcomed, :active])
  def new?(%{welcomed: false}), do: true
  def new?(_member), do: false
  def check(member), do: if(member.welcomed, do: :error, else: :ok)
  def ensure_new!(member), do: if(member.welcomed, do: raise("welcomed"))`,
);

const generated = {
  get: 'def get_member!(id), do: Repo.get!(Member, id)',
  update: 'def update_member(%Member{} = member, attrs) do\nmember\n|> Member.changeset(attrs)\n|> Repo.update()\nend',
  mark: 'def mark(member), do: Repo.update_all(from(m in Member, where: m.id == ^member.id), set: [welcomed: true])',
};

/** Returns the module after each edit that is offered for its one lost update. `context` replaces functions of the generated context. */
function editsOf(functions: string, context: Partial<typeof generated> = {}): readonly string[] {
  const aliases = 'import Ecto.Query\nalias Shop.{Member, Members, Repo}';
  const project = {
    'mix.exs': module('MixProject', 'def project, do: [app: :shop, deps: [{:ecto, "~> 3.13"}]]'),
    'lib/repo.ex': module('Repo', 'use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres'),
    'lib/member.ex': schema,
    'lib/members.ex': module('Members', [aliases, ...Object.values({ ...generated, ...context })].join('\n')),
  };
  const text = module('MemberLive', `use Phoenix.LiveView\n${aliases}\n${functions}`);
  const setting = suggestionContextOf({ project }, text);
  const file = setting.options.context.project?.sources.at(setting.path)?.facts() ?? assert.fail();
  const [finding, other] = lint(file, setting.options).findings.filter(({ rule }) => rule.id === 'repo-read-modify-write');
  assert.ok(finding && !other, `one finding in\n${functions}`);
  const offered = (finding.suggestions?.() ?? []).filter(isReady);
  return offered.map((suggestion) => {
    const outcome = outcomeOfSuggestion(suggestion, setting);
    return 'files' in outcome ? (outcome.files[setting.path] ?? '') : assert.fail(refusalText(outcome));
  });
}

const event = (body: string, more = '') => `def handle_event("go", %{"id" => id}, socket) do\n${body}\n{:noreply, socket}\nend\n${more}`;
const fromAssigns = (body: string, more = '') => event(`member = socket.assigns.member\n${body}`, more);
const fromGetter = (body: string) => event(`member = Members.get_member!(id)\n${body}`);
const add = '{:ok, _} = Members.update_member(member, %{credits: member.credits + 10})';
const addBare = 'Repo.update!(Ecto.Changeset.change(member, credits: member.credits + 10))';
const mark = '{:ok, _} = Members.update_member(member, %{welcomed: true})';

test('a generated getter is replaced by a locked read, and the update function is still called', () => {
  const [edited = ''] = editsOf(fromGetter(add));
  assert.match(edited, /Repo\.get!\(lock\((?:Shop\.)?Member, "FOR NO KEY UPDATE"\), id\)\s+Members\.update_member\(member,/);
});

test('a getter with logic of its own is still called, and its row is reloaded', () => {
  for (const body of ['Repo.get_by!(Member, id: id, active: true)', 'Repo.get!(visible(Member), id)', 'Shop.Replica.Repo.get!(Member, id)'])
    assert.match(
      editsOf(fromGetter(add), { get: `def get_member!(id), do: ${body}` })[0] ?? '',
      /Members\.get_member!\(id\).*member = lock_row!/s,
      body,
    );
});

test('an update function that broadcasts gets no lock around it', () => {
  for (const broadcast of [
    'Phoenix.PubSub.broadcast(Shop.PubSub, "members", {:updated, member})',
    'Absinthe.Subscription.publish(ShopWeb.Endpoint, member, member_updated: member.id)',
  ]) {
    const update = `def update_member(%Member{} = member, attrs) do
      with {:ok, member} <- member |> Member.changeset(attrs) |> Repo.update() do
        ${broadcast}
        {:ok, member}
      end
    end`;
    for (const code of [fromGetter(add), fromAssigns(add)]) assert.deepEqual(editsOf(code, { update }), [], broadcast);
  }
});

test('a variable that holds an assign is reloaded', () => {
  const reads = ['member = socket.assigns.member', 'member = socket.assigns.current_scope.member', '%{member: member} = socket.assigns'];
  for (const read of reads) assert.match(editsOf(event(`${read}\n${add}`))[0] ?? '', /member = lock_row!\(member, \[:credits\]\)/, read);
});

test('the variable is not reloaded if the sum or its check reads the assigns', () => {
  for (const body of [
    '{:ok, _} = Members.update_member(member, %{credits: socket.assigns.member.credits + 10})',
    `if socket.assigns.member.credits < 100 do\n${add}\nend`,
    `if socket.assigns.credits < 100 do\n${add}\nend`,
  ])
    assert.deepEqual(editsOf(fromAssigns(body)), [], body);
});

test('a sum that is clamped in a branch is reported, and locked', () => {
  for (const clamp of ['max(left, 0)', 'if(left < 0, do: 0, else: left)', 'cond do\nleft < 0 -> 0\ntrue -> left\nend']) {
    const body = `left = member.credits - 10\nleft = ${clamp}\n{:ok, _} = Members.update_member(member, %{credits: left})`;
    assert.match(editsOf(fromGetter(body))[0] ?? '', /FOR NO KEY UPDATE.*left = member\.credits - 10/s, clamp);
  }
});

const flagTests = [
  (step: string) => `unless member.welcomed do\n${step}\nend`,
  (step: string) => `done = member.welcomed\nif done == false do\n${step}\nend`,
  (step: string) => `case member do\n%{welcomed: false} ->\n${step}\n_ -> :ok\nend`,
  (step: string) => `if Member.new?(member) do\n${step}\nend`,
  (step: string) => `with :ok <- Member.check(member) do\n${step}\nend`,
  (step: string) => `if member.welcomed, do: raise("welcomed")\n${step}`,
  (step: string) => `Member.ensure_new!(member)\n${step}`,
  (step: string) => `%{welcomed: false} = member\n${step}`,
];

test('no edit is offered behind a stale flag that another write sets', () => {
  for (const behind of flagTests)
    for (const step of [`${add}\n${mark}`, `${addBare}\nMembers.mark(member)`, `${mark}\n${addBare}`])
      assert.deepEqual(editsOf(fromAssigns(behind(step))), [], behind(step));
});

test('a flag that the step does not set withholds no edit', () => {
  for (const behind of flagTests) assert.notDeepEqual(editsOf(fromAssigns(behind(addBare))), [], behind(addBare));
});

test('a flag that only another branch sets withholds no edit, as with a count of failed attempts', () => {
  const attempt = (failed: string) => `cond do\nmember.welcomed -> :ok\nid == "secret" -> Members.mark(member)\ntrue -> ${failed}\nend`;
  assert.notDeepEqual(editsOf(fromAssigns(attempt(addBare))), []);
  const helper = `defp count(member, id) do\nif id == "" do\nMembers.mark(member)\nelse\n${addBare}\nend\nend`;
  assert.notDeepEqual(editsOf(fromAssigns(attempt('count(member, id)'), helper)), []);
});

test('the flag may be tested or set by a caller, or belong to another struct', () => {
  const grant = (head: string, body: string) => `defp grant(${head}) do\n${body}\nend`;
  for (const code of [
    fromAssigns(`unless member.welcomed do\ngrant(member)\n${mark}\nend`, grant('member', addBare)),
    fromAssigns('unless member.welcomed, do: grant(member)', grant('member', `${addBare}\n${mark}`)),
    fromAssigns(`grant(member)\n${mark}`, grant('member', `unless member.welcomed do\n${addBare}\nend`)),
    fromAssigns('grant(member)', grant('%Member{welcomed: false} = member', `${addBare}\n${mark}`)),
    fromGetter(`friend = socket.assigns.friend\nunless friend.welcomed do\n${add}\nMembers.mark(friend)\nend`),
  ])
    assert.deepEqual(editsOf(code), [], code);
});

test('the flag may choose the amount', () => {
  const amounts = [
    'if(member.welcomed, do: member.credits, else: member.credits + 10)',
    'member.credits + if(Member.new?(member), do: 10, else: 0)',
    'case member.welcomed do\nfalse -> member.credits + 10\n_ -> member.credits\nend',
  ];
  for (const amount of amounts) {
    const update = (more: string) => `credits = ${amount}\n{:ok, _} = Members.update_member(member, %{credits: credits${more}})`;
    assert.deepEqual(editsOf(fromAssigns(`${update('')}\n${mark}`)), [], amount);
    assert.notDeepEqual(editsOf(fromAssigns(update(''))), [], amount);
    assert.deepEqual(editsOf(fromAssigns(update(', welcomed: true'))), [], amount);
  }
});

/** The kinds of edit that are offered, in their order. */
const curesOf = (functions: string): string =>
  editsOf(functions)
    .map((edited) => (edited.includes('inc: [') ? 'inc' : edited.includes('lock_row!') ? 'reload' : 'lock'))
    .join(' ');

const step = (before: string, after = '', more = '') =>
  `def grant(id) do\n${before}\nmember = Repo.get!(Member, id)\n${addBare}\n${after}\nend\n${more}`;

test('calls that only compute, log or read leave every edit', () => {
  for (const call of ['Logger.info("#{id}")', 'Repo.get!(Shop.Plan, id)', ':ets.lookup(:plans, id)', 'Redix.command!(:redix, ["GET", id])'])
    assert.equal(curesOf(step(call)), 'inc lock', call);
});

test('beside an insert, only the read that is there gets a lock, and only if nothing else is read first', () => {
  const insert = 'Repo.insert!(%Shop.Claim{member_id: id})';
  assert.equal(curesOf(step('', insert)), 'lock');
  assert.equal(curesOf(step(insert)), 'lock');
  assert.equal(curesOf(step('', '', 'def run(user), do: with({:ok, _} <- Repo.insert(%Shop.Sale{by: user.id}), do: grant(1))')), 'lock');
  assert.equal(curesOf(step('', insert, 'def run(line), do: if(line.quantity > 0, do: grant(line.id))')), 'lock');
  assert.equal(curesOf(step('', `${insert}\nRepo.all(Shop.Claim)`)), 'lock');
  assert.equal(curesOf(step('', '', `def run(id) do\ngrant(id)\n${insert}\nend`)), 'lock');
  for (const code of [
    step('false = Repo.exists?(Shop.Claim)', insert),
    step('[] = :ets.lookup(:claims, id)', insert),
    step('', insert, 'def run(id), do: Repo.get(Shop.Claim, id) || grant(id)'),
    step('', insert, 'def run(member), do: if(member.rewards == [], do: grant(member.id))'),
    step('', 'Repo.insert!(%Shop.Claim{}, on_conflict: :replace_all)'),
    step('', insert).replace('get!(Member', 'get!(preload(Member, :rewards)'),
    fromAssigns(`${addBare}\n${insert}`),
  ])
    assert.equal(curesOf(code), '', code);
});

test('any other write, or an unknown call, leaves no edit, wherever the step makes it', () => {
  for (const call of [
    'Repo.delete_all(Shop.Coupon)',
    'Repo.query!("SELECT mark($1)", [id])',
    ':ets.insert(:seen, {id})',
    'Redix.command!(:redix, ["SADD", "seen", id])',
    'GenServer.call(Shop.Promo, :close)',
    'Enum.each([id], &Receipts.note/1)',
    'Application.get_env(:shop, :hook).(id)',
    'put_session(id, :paid, true)',
  ]) {
    const deep = `${[1, 2, 3, 4, 5].map((n) => `def f${n}(id) do\nid = id + 1\nf${n + 1}(id)\nend`).join('\n')}\ndef f6(id), do: ${call}`;
    const caller = `def run(id), do: Enum.each([id], &grant/1)\ndef start(id) do\nrun(id)\n${call}\nend`;
    for (const code of [step(call), step('', call), step('f1(id)', '', deep), step('', '', caller)]) assert.equal(curesOf(code), '', code);
  }
});

test('a second column is a write too, also one that a caller or a changeset function sets', () => {
  const sum = 'credits: member.credits + 10';
  const grant = (update: string) => `def grant(member, attrs) do\n${update}\nend`;
  assert.equal(curesOf(grant(`Members.update_member(member, %{${sum}})`)), 'reload');
  for (const update of [
    `Members.update_member(member, %{${sum}, last_event_id: attrs.id})`,
    `member |> Member.changeset(attrs) |> Ecto.Changeset.change(${sum}) |> Repo.update()`,
    `member |> Ecto.Changeset.change(${sum}) |> Ecto.Changeset.put_change(:welcomed, true) |> Repo.update()`,
  ])
    assert.equal(curesOf(grant(update)), '', update);
  assert.equal(curesOf(fromGetter(`unless member.welcomed, do: Members.update_member(member, %{${sum}, welcomed: true})`)), 'lock');
});

test('no edit is offered if the sum or its timestamp is tested where the edit does not reach', () => {
  assert.equal(curesOf(step('', '', 'def run(id), do: if(Repo.get!(Member, id).credits < 5, do: grant(id))')), '');
  assert.equal(curesOf(fromAssigns(`if Date.diff(Date.utc_today(), member.updated_at) > 0, do: ${addBare}`)), '');
});

test('the light bulb opens the page on a locking getter, and no remedy of the page is reported', () => {
  const text = module('Wallets', lostUpdateRemedies);
  const { path, options } = suggestionContextOf({ project: {} }, text);
  const rule = options.rules.find(({ id }) => id === 'repo-read-modify-write') ?? assert.fail();
  assert.match(correctedExampleOf(rule)?.good ?? '', /def lock_wallet!.*Repo\.transact\(fn ->\s+wallet = lock_wallet!/s);
  assert.deepEqual(lint(options.context.project?.sources.at(path)?.facts() ?? assert.fail(), options).findings, []);
});
