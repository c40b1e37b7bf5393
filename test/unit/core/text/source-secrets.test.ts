import assert from 'node:assert/strict';
import test from 'node:test';
import { secretsWrittenIn, withSecretsHidden } from '../../../../core/text/source-secrets';

const secret = 'q7Zr2mWx9k';

test('a secret is found in each way to write it, and is hidden without moving anything', () => {
  const forms = [
    'password: "§"',
    'secret_key_base:\n    "§"',
    '@api_key "§"',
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
    assert.ok(secretsWrittenIn(text).includes(secret), form);
    assert.ok(!withSecretsHidden(text).includes(secret), form);
    assert.equal(withSecretsHidden(text).length, text.length);
  }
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
    ':ets.lookup(:tokens, token)',
  ];
  for (const line of lines) assert.equal(withSecretsHidden(line), line);
});
