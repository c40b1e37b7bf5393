/** Which lost updates get an edit without a run, in code as Phoenix generates it. */
import assert from 'node:assert/strict';
import test from 'node:test';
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
  const offered = (finding.suggestions?.() ?? []).filter((each) => each.class !== 'lab');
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

test('a getter with logic of its own is not copied out of its context', () => {
  for (const body of ['Repo.get_by!(Member, id: id, active: true)', 'Repo.get!(visible(Member), id)', 'Shop.Replica.Repo.get!(Member, id)'])
    assert.deepEqual(editsOf(fromGetter(add), { get: `def get_member!(id), do: ${body}` }), [], body);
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
  const other = '{:ok, _} = Members.update_member(member, %{active: true})';
  for (const behind of flagTests)
    for (const step of [addBare, `${addBare}\n${other}`, `${addBare}\nsend(self(), %{welcomed: true})`])
      assert.notDeepEqual(editsOf(fromAssigns(behind(step))), [], behind(step));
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
    assert.match(editsOf(fromAssigns(update(', welcomed: true')))[0] ?? '', /lock_row!\(member, \[:credits, :welcomed\]\)/, amount);
  }
});

test('the amount may come from a field that the step resets, or from a helper that tests a flag', () => {
  const update = (amount: string, more = '') => `{:ok, _} = Members.update_member(member, %{credits: member.credits + ${amount}${more}})`;
  const reset = 'Members.update_member(member, %{pending: 0})';
  assert.deepEqual(editsOf(fromAssigns(`${update('member.pending')}\n${reset}`)), []);
  assert.notDeepEqual(editsOf(fromAssigns(update('member.pending'))), []);
  assert.notDeepEqual(editsOf(fromAssigns(update('1', ', visits: member.visits + 1'))), []);
  for (const bonus of [
    'defp bonus(m), do: if(m.welcomed, do: 0, else: 10)',
    'defp bonus(%{welcomed: false}), do: 10\ndefp bonus(_), do: 0',
  ]) {
    const code = (rest: string) => event(`member = socket.assigns.member\n${update('bonus(member)')}\n${rest}`, bonus);
    assert.deepEqual(editsOf(code(mark)), [], bonus);
    assert.notDeepEqual(editsOf(code('')), [], bonus);
  }
});

test('the flag may choose the rows', () => {
  const grant = '{:ok, _} = Members.update_member(member, %{credits: member.credits + 10, welcomed: true})';
  const loops = (filter: string) => [
    event(`socket.assigns.members |> ${filter} |> Enum.each(fn member ->\n${grant}\nend)`),
    event(`socket.assigns.members |> ${filter} |> Enum.each(&grant/1)`, `defp grant(member) do\n${grant}\nend`),
  ];
  for (const code of ['Enum.reject(& &1.welcomed)', 'Enum.filter(&Member.new?/1)'].flatMap(loops))
    assert.deepEqual(editsOf(code), [], code);
  for (const code of loops('Enum.filter(& &1.active)')) assert.notDeepEqual(editsOf(code), [], code);
});

test('the flag may have been copied into an assign', () => {
  const mount = (value: string) => `def mount(%{"id" => id}, _, socket) do
    member = Members.get_member!(id)
    {:ok, assign(socket, member: member, open: ${value})}
  end`;
  const step = `if socket.assigns.open do\n${add}\n${mark}\nend`;
  assert.deepEqual(editsOf(fromAssigns(step, mount('not member.welcomed'))), []);
  assert.notDeepEqual(editsOf(fromAssigns(step, mount('member.active'))), []);
});

test('no edit is offered behind a row that was loaded earlier, and that the step deletes', () => {
  const voucher = (body: string, more = '') => fromAssigns(`voucher = socket.assigns.voucher\n${body}`, more);
  for (const step of [add, addBare])
    for (const code of [
      voucher(`if voucher do\n${step}\nRepo.delete!(voucher)\nend`),
      voucher(`if voucher.member_id == member.id do\n${step}\nRepo.delete!(voucher)\nend`),
      voucher(`if voucher.valid do\n${step}\nRepo.delete_all(from(c in Shop.Coupon, where: c.id == ^voucher.id))\nend`),
      voucher(`with %Shop.Coupon{} <- voucher do\n${step}\nspend(socket)\nend`, 'defp spend(s), do: Repo.delete(s.assigns.voucher)'),
      voucher('if voucher, do: redeem(member, voucher)', `defp redeem(member, v) do\n${step}\nRepo.delete(v)\nend`),
      `def redeem(member, %Shop.Coupon{} = v) do\n${step}\nRepo.delete(v)\nend\ndef redeem(_, nil), do: :error\n${voucher('redeem(member, voucher)')}`,
      voucher('redeem(member, voucher)\nRepo.delete(voucher)', `defp redeem(member, v) do\nif v do\n${step}\nend\nend`),
      fromAssigns(`%{all: all} = socket.assigns\nif all != [] do\n${step}\nEnum.each(all, &Repo.delete/1)\nend`),
      fromAssigns(`%{all: all} = socket.assigns\nif all != [] do\n${step}\nEnum.each(all, &Repo.delete(&1))\nend`),
      fromGetter(`v = socket.assigns.voucher\nif v.member_id == member.id do\n${step}\nRepo.delete!(v)\nend`),
    ]) {
      assert.deepEqual(editsOf(code), [], code);
      assert.notDeepEqual(editsOf(code.replace(/Repo\.delete(?:_all|!)?/, 'inspect')), [], code);
    }
  assert.notDeepEqual(editsOf(voucher(`if voucher do\n${add}\nRepo.delete!(socket.assigns.draft)\nend`)), []);
});

test('no edit is offered behind rows that were loaded earlier, if the step inserts one', () => {
  const mount = 'def mount(_, _, socket), do: {:ok, assign(socket, :taken, Repo.exists?(Shop.Claim))}';
  const steps = (step: string) => [
    fromAssigns(`if member.rewards == [] do\n${step}\nend`),
    fromAssigns(`case member do\n%{rewards: []} ->\n${step}\n_ -> :ok\nend`),
    fromAssigns(`with [] <- member.rewards do\n${step}\nend`),
    fromAssigns(`[] = member.rewards\n${step}`),
    fromAssigns('grant(member)', `defp grant(%Member{rewards: []} = member) do\n${step}\nend`),
    fromAssigns(`unless socket.assigns.taken do\n${step}\nend`, mount),
    fromAssigns('grant(member, socket.assigns.claims)', `defp grant(member, old) do\nif old == [] do\n${step}\nend\nend`),
  ];
  for (const code of steps(`${addBare}\nRepo.insert!(%Shop.Claim{member_id: member.id})`)) assert.deepEqual(editsOf(code), [], code);
  for (const code of steps(`${addBare}\nRepo.insert!(%Shop.Entry{member_id: member.id})`)) assert.notDeepEqual(editsOf(code), [], code);
  assert.deepEqual(editsOf(steps(`${add}\nmember |> Ecto.build_assoc(:rewards) |> Repo.insert!()`)[0] ?? ''), []);
});

test('rows are matched with their schema through any regular plural', () => {
  const grant = (rows: string, schema: string) =>
    `def grant(member, ${rows}) do\nif ${rows} == [] do\n${addBare}\nRepo.insert!(%Shop.${schema}{})\nend\nend`;
  assert.deepEqual(editsOf(grant('entries', 'Entry')), []);
  assert.deepEqual(editsOf(grant('bonuses', 'Bonus')), []);
  assert.notDeepEqual(editsOf(grant('entries', 'Bonus')), []);
});

test('raw SQL may outdate any check, unless it is a SELECT', () => {
  const write = '"UPDATE members SET welcomed = true WHERE id = $1"';
  const behindFlag = (step: string, sql: string) =>
    fromAssigns(`unless member.welcomed do\n${step}\n${sql}\nend`, 'defp run(sql, id), do: Repo.query(sql, [id])');
  for (const step of [add, addBare]) {
    for (const sql of [`Repo.query!(${write}, [id])`, `Ecto.Adapters.SQL.query(Repo, ${write}, [id])`, `run(${write}, id)`]) {
      assert.deepEqual(editsOf(behindFlag(step, sql)), [], sql);
      assert.notDeepEqual(editsOf(fromAssigns(`${step}\n${sql}`, 'defp run(sql, id), do: Repo.query(sql, [id])')), [], sql);
    }
    assert.notDeepEqual(editsOf(behindFlag(step, 'Repo.query!("SELECT count(*) FROM members")')), []);
    const behindLookup = (sql: string) =>
      fromAssigns(`v = Repo.get!(Shop.Coupon, id)\n${step}\nRepo.query!("${sql} WHERE id = $1", [v.id])`);
    assert.deepEqual(editsOf(behindLookup('DELETE FROM coupons')), []);
    assert.notDeepEqual(editsOf(behindLookup('SELECT code FROM coupons')), []);
  }
  const underLock = fromGetter(`unless member.welcomed do\n${addBare}\nRepo.query!(${write}, [id])\nend`);
  assert.match(editsOf(underLock)[0] ?? '', /FOR NO KEY UPDATE/);
});

test('the amount may come from a row that the step deletes, or from a field that a caller passes and resets', () => {
  const update = (amount: string) => `Members.update_member(member, %{credits: member.credits + ${amount}})`;
  const redeem = (rest: string) => `def redeem(member, %Shop.Coupon{} = coupon) do\n${update('coupon.value')}\n${rest}\nend`;
  assert.deepEqual(editsOf(redeem('Repo.delete!(coupon)')), []);
  for (const rest of ['Repo.insert!(coupon)', 'Repo.delete!(member.draft)']) assert.notDeepEqual(editsOf(redeem(rest)), [], rest);
  const pay = (field: string) =>
    fromAssigns(
      `pay(member, member.pending)\nMembers.update_member(member, %{${field}: 0})`,
      `defp pay(member, n) do\n${update('n')}\nend`,
    );
  assert.deepEqual(editsOf(pay('pending')), []);
  assert.notDeepEqual(editsOf(pay('visits')), []);
});

test('the amount may be the same field of another row, which the step empties', () => {
  const merge = (rest: string) =>
    `def merge(member, %Shop.Member{} = old) do\nMembers.update_member(member, %{credits: member.credits + old.credits})\n${rest}\nend`;
  for (const rest of ['Members.update_member(old, %{credits: 0})', 'Repo.delete!(old)']) assert.deepEqual(editsOf(merge(rest)), [], rest);
  for (const rest of ['', 'Members.update_member(old, %{visits: 0})']) assert.notDeepEqual(editsOf(merge(rest)), [], rest);
});

test('such an amount is also found in a variable, in an argument and in the head of the function', () => {
  const update = 'Members.update_member(member, %{credits: member.credits + n})';
  const forms = (rest: string) => [
    `def merge(member, old) do\nn = old.credits\n${update}\n${rest}\nend`,
    `def merge(member, old) do\npay(member, old.credits)\n${rest}\nend\ndefp pay(member, n), do: ${update}`,
    `def merge(member, %Shop.Member{credits: n} = old) do\n${update}\n${rest}\nend`,
  ];
  for (const rest of ['Members.update_member(old, %{credits: 0})', 'Repo.delete!(old)'])
    for (const code of forms(rest)) assert.deepEqual(editsOf(code), [], code);
  for (const code of forms('Members.update_member(old, %{visits: 0})')) assert.notDeepEqual(editsOf(code), [], code);
});

test('a deleted row is recognized anywhere in the head of the function, also by a part of it', () => {
  const redeem = (head: string, amount: string, rest: string) =>
    `def redeem(member, ${head}) do\nMembers.update_member(member, %{credits: member.credits + ${amount}})\n${rest}\nend`;
  for (const [head, amount, rest = 'Repo.delete!(coupon)'] of [
    ['%Shop.Coupon{value: n} = coupon, other', 'n'],
    ['coupon = %{value: n}, other', 'n'],
    ['%{coupon: %{value: n} = coupon, other: %{} = other}', 'n'],
    ['%{assigns: %{coupon: coupon, other: other}}', 'coupon.value'],
    ['%Shop.Coupon{id: id, value: n}, other', 'n', 'Repo.delete_all(from(c in Shop.Coupon, where: c.id == ^id))'],
  ] as const) {
    assert.deepEqual(editsOf(redeem(head, amount, rest)), [], head);
    assert.notDeepEqual(editsOf(redeem(head, amount, 'Repo.delete!(other)')), [], head);
  }
  const inHelper = (rest: string) =>
    `def redeem(member, coupon, other) do\npay(member, coupon)\n${rest}\nend\ndefp pay(member, %{value: n}), do: Members.update_member(member, %{credits: member.credits + n})`;
  assert.deepEqual(editsOf(inHelper('Repo.delete!(coupon)')), []);
  assert.notDeepEqual(editsOf(inHelper('Repo.delete!(other)')), []);
  const tested = (rest: string) =>
    `def redeem(member, %{voucher: voucher, other: other}) do\nif voucher do\nMembers.update_member(member, %{credits: member.credits + 5})\n${rest}\nend\nend`;
  assert.deepEqual(editsOf(tested('Repo.delete!(voucher)')), []);
  assert.notDeepEqual(editsOf(tested('Repo.delete!(other)')), []);
});

test('raw SQL beside a plain amount leaves the edit', () => {
  const add = (amount: string) =>
    `def add(member, n) do\nMembers.update_member(member, %{credits: member.credits + ${amount}})\nRepo.query!("DELETE FROM coupons")\nend`;
  assert.notDeepEqual(editsOf(add('n')), []);
  assert.deepEqual(editsOf(add('n.value')), []);
});

test('a row that is deleted before the update lets only one request through, so the edit stays', () => {
  const redeem = (body: string) => fromAssigns(`voucher = socket.assigns.voucher\nif voucher do\n${body}\nend`);
  for (const body of [`Repo.delete!(voucher)\n${addBare}`, `with {:ok, _} <- Repo.delete(voucher), do: ${addBare}`])
    assert.notDeepEqual(editsOf(redeem(body)), [], body);
  for (const first of [
    'Repo.delete!(voucher, allow_stale: true)',
    'Repo.delete_all(from(c in Shop.Coupon, where: c.id == ^voucher.id))',
    'try do\nRepo.delete!(voucher)\nrescue\n_ -> :ok\nend',
  ])
    assert.deepEqual(editsOf(redeem(`${first}\n${addBare}`)), [], first);
});

test('a lock is offered if the flag is read, tested and set under it', () => {
  const both = 'unless member.welcomed do\n{:ok, _} = Members.update_member(member, %{credits: member.credits + 10, welcomed: true})\nend';
  assert.match(editsOf(fromAssigns(both))[0] ?? '', /lock_row!\(member, \[:credits, :welcomed\]\)\s+unless member\.welcomed/);
  assert.match(editsOf(fromGetter(`unless member.welcomed do\n${addBare}\nMembers.mark(member)\nend`))[0] ?? '', /FOR NO KEY UPDATE/);
  assert.deepEqual(editsOf(fromGetter(`Member.ensure_new!(member)\n${addBare}\nMembers.mark(member)`)), []);
});

test('the light bulb opens the page on a locking getter, and no remedy of the page is reported', () => {
  const text = module('Wallets', lostUpdateRemedies);
  const { path, options } = suggestionContextOf({ project: {} }, text);
  const rule = options.rules.find(({ id }) => id === 'repo-read-modify-write') ?? assert.fail();
  assert.match(correctedExampleOf(rule)?.good ?? '', /def lock_wallet!.*Repo\.transact\(fn ->\s+wallet = lock_wallet!/s);
  assert.deepEqual(lint(options.context.project?.sources.at(path)?.facts() ?? assert.fail(), options).findings, []);
});
