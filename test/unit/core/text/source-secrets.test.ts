import assert from 'node:assert/strict';
import test from 'node:test';
import { secretsWrittenIn, withSecretsHidden } from '../../../../core/text/source-secrets';

const secret = 'q7Zr2mWx9k';
const hidden = (text: string, path = 'a.ex') => withSecretsHidden(text, path);

test('a secret is found in each way to write it, and is hidden without moving anything', () => {
  const forms = [
    'password: "§"',
    'secret_key_base:\n    "§"',
    '@api_key "§"',
    'secret_key_base: """\n  §\n  """',
    'token: ~S(§)',
    '@token ~s|§|',
    '%{"token" => "§"}',
    'System.get_env("SMS_TOKEN", "§")',
    'System.get_env("SMS_TOKEN") ||\n  "§"',
    'auth: {:bearer, "§"}',
    'Node.set_cookie(node(), :§)',
    'url: "ecto://shop:§@db/shop"',
    'export RELEASE_COOKIE=§',
    'export RELEASE_COOKIE="$' + '{RELEASE_COOKIE:-§}"',
    '-setcookie §',
    'ENV STRIPE_KEY §',
    "PAY_TOKEN = '§'",
    '- name: SMTP_PASS\r\n  value: §',
    'password: §',
    '-----BEGIN PRIVATE KEY-----\n§\n§\n-----END PRIVATE KEY-----',
  ];
  for (const form of forms) {
    const text = form.replaceAll('§', secret);
    assert.ok(secretsWrittenIn(text, 'a.ex').includes(secret), form);
    assert.ok(!hidden(text).includes(secret), form);
    assert.equal(hidden(text).length, text.length);
  }
});

test('a secret without digits is hidden in an attribute, and the syntax around a secret stays', () => {
  const forms = [
    '@smtp_password "§"',
    'if true; then export RELEASE_COOKIE=§; fi',
    'prod) exec erl -setcookie §;;',
    'environment: { RELEASE_COOKIE: §, PORT: 4000 }',
    'export RELEASE_COOKIE=$' + '{RELEASE_COOKIE:-§}',
  ];
  for (const value of [secret, 'monster'])
    for (const form of forms) assert.equal(hidden(form.replace('§', value)), form.replace('§', '*'.repeat(value.length)));
});

test('a secret with spaces is hidden in an attribute', () => {
  const phrase = 'correct horse battery staple';
  for (const name of ['passphrase', 'smtp_password', 'secret_key_base', 'signing_salt', 'api_key'])
    assert.equal(hidden(`@${name} "${phrase}"`), `@${name} "${'*'.repeat(phrase.length)}"`);
});

test('code that only names a secret stays as it is', () => {
  const lines = [
    'token: token, password: user.password',
    'cookie: System.fetch_env!("RELEASE_COOKIE")',
    'Node.set_cookie(String.to_atom(cookie))',
    'def reset(%{"password" => password, "password_confirmation" => again}) do',
    'token_url: "https://example.com/oauth2", cache_key: "prices_2027"',
    'headers = [{"authorization", "Bearer " <> token}, {"x", "Bearer #{token}"}]',
    'export RELEASE_COOKIE=$(cat /run/cookie)',
    'secretKeyRef:\n  name: shop',
    'secretName: shop-tls-2027',
    '@token_error "The token has expired"',
    '@invalid_token "The token has expired"',
    '@wrong_password "Try again"',
    '@token_header "x-token"',
    '@password_format ~r(^[a-z]+$)',
    'token_help: """\n  Generates a token.\n  """',
    ':ets.lookup(:tokens, token)',
  ];
  for (const line of lines) assert.equal(hidden(line), line);
});

function assertHides(value: string, path: string, forms: readonly string[]): void {
  for (const form of forms) assert.equal(hidden(form.replace('§', value), path), form.replace('§', '*'.repeat(value.length)));
}

test('a value without quotes or digits is hidden in YAML and in a script, but a variable of Elixir is not', () => {
  for (const value of ['monster', 'correct horse'])
    assertHides(value, 'deploy/values.yaml', [
      'db:\n  password: §\n  user: shop',
      'erlangCookie: § # shared\r\n',
      'secretKeyBase: §\r\n',
      'api-key: §',
      'SMTP_PASSWORD: §',
      'db: { password: §, user: shop }',
      'db: { user: shop, password: § }',
      '- name: db_password\n  value: §',
      '- SMTP_PASSWORD=§\n- PORT=4000',
      'token: >-\n  §\nuser: shop',
    ]);
  for (const value of ['correct, horse', 'correct] horse'])
    assertHides(value, 'values.yaml', [
      'db: { user: shop }\nsmtp_password: §\nuser: shop',
      'SMTP_PASSWORD: § # shared',
      '- SMTP_PASSWORD=§',
    ]);
  assertHides('monster', 'rel/env.sh.eex', ['cookie=§; echo']);
  for (const line of ['password: monster', 'password=monster']) assert.equal(hidden(line), line);
});

test('YAML that only refers to a secret stays as it is', () => {
  const lines = [
    'secret:\n  secretName: shop',
    'existingSecret: shop',
    'imagePullSecrets: registry',
    'automountServiceAccountToken: false',
    'id-token: write',
    'tokenPolicy: strict',
    'password: {{ .Values.password }}',
    'password: *shared',
    'password: # set by the operator',
    '# The cookie: keep it equal',
    '- name: RELEASE_COOKIE\n  valueFrom:\n    secretKeyRef: { name: shop, key: cookie }',
  ];
  for (const line of lines) assert.equal(hidden(line, 'values.yaml'), line);
});

test('an assignment in quotes is hidden to its end', () => {
  for (const path of ['compose.yaml', 'a.ex'])
    assertHides('correct horse', path, ['- "SMTP_PASSWORD=§"', "['RELEASE_COOKIE=§', 'A=b c']", 'run -e "token=§ PORT=4000" shop']);
  for (const line of ['"TOKEN=" <> token <> " x"', '"TOKEN=#{token} x"', '"TOKEN=$TOKEN bin/shop"']) assert.equal(hidden(line), line);
});

test('the value of a pair of name and value is hidden in each layout', () => {
  for (const value of [secret, 'monster'])
    assertHides(value, 'k8s/app.yaml', [
      '- name: RELEASE_COOKIE\n  value: "§"\n',
      '- name: RELEASE_COOKIE\r\n  value: "§"\r\n',
      "- name: RELEASE_COOKIE\r\n  value: '§'\r\n",
      '- { name: RELEASE_COOKIE, value: "§" }',
      '- { name: "RELEASE_COOKIE", value: § }',
    ]);
  for (const line of ['put(token, value: "draft")', '%{name: "TOKEN", value: token}']) assert.equal(hidden(line), line);
});

test('a secret that looks like a variable is hidden where none can stand', () => {
  assertHides('MY_SECRET_COOKIE', 'rel/vm.args.eex', ['-setcookie §']);
  assertHides('MY_SECRET_COOKIE', 'rel/env.sh.eex', ['export RELEASE_COOKIE=§', 'export RELEASE_COOKIE="§"']);
  assertHides('MY_SECRET_COOKIE', 'a.ex', ['Node.set_cookie(:§)', 'cookie: :"§"']);
  assertHides('MY_PROD_KEY_2024', '.env', ['SECRET_KEY=§', 'SECRET=§']);
  assertHides('$ecret123', 'a.ex', ['password: "§"']);
  for (const [line, path] of [
    ['password: "SMTP_PASSWORD"', 'a.ex'],
    ['password: "$SMTP_PASSWORD"', 'a.ex'],
    ['export RELEASE_COOKIE="$cookie"', 'rel/env.sh.eex'],
    ['fragment("token=$1")', 'a.ex'],
    ['export RELEASE_COOKIE S3_BUCKET', 'rel/env.sh.eex'],
    ['- secretKey: RELEASE_COOKIE', 'external-secret.yaml'],
    ['existingSecretPasswordKey: "DB_PASSWORD"', 'values.yaml'],
    ['secret: RELEASE_COOKIE', 'service.yaml'],
    ['gcloud secrets versions access --secret RELEASE_COOKIE', 'deploy.sh'],
  ] as const)
    assert.equal(hidden(line, path), line);
});

test('the password of a URL is hidden up to the host', () => {
  assertHides('p@ss1', 'a.ex', ['"ecto://shop:§@db/shop"', '"smtp://shop:§@mail?from=a@example.com"']);
  assertHides('p@ss{word1', 'a.ex', ['"ecto://shop:§@db/shop"']);
  assertHides('realpass1', 'a.ex', ['"ecto://shop:§@#{@host}/shop"', '"ecto://shop:§@<%=@host%>/shop"']);
});
