import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { directory, netsplit } from './netsplit';

const name = 'export RELEASE_NODE="shop@$FLY_PRIVATE_IP"';
const onFly = '[ -n "$FLY_APP_NAME" ]';
const scripts = [
  `if ${onFly}; then\n  ${name} # private network\nfi\n`,
  `if ${onFly}; then\n${name}\nelse\nexport RELEASE_NODE=shop@127.0.0.1\nfi\n`,
  `if ${onFly}; then ${name}; fi\n`,
  `${onFly} && ${name}\n`,
];
const everywhere = [
  `if [ "$RELEASE_COMMAND" = start ]; then\n  ${name}\nelse\n  ${name.replace('shop', 'console')}\nfi\n`,
  `${name}\nif ${onFly}; then\n  ${name}\nfi\n`,
];

test('the flag for an IPv6 name is set wherever such a name is, and only there', { skip: process.platform === 'win32' }, async (t) => {
  for (const script of [...scripts, ...everywhere]) {
    const cwd = directory(t, {
      'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n',
      Dockerfile: 'FROM elixir:1.17\nCOPY . .\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n',
      'fly.toml': 'app = "shop"\n',
      'rel/env.sh.eex': `export RELEASE_DISTRIBUTION=name\n${script}`,
    });
    const place = /^rel\/env\.sh\.eex:\d+(?=.*ipv6-without)/m.exec((await netsplit(['check'], { cwd })).stdout)?.[0] ?? assert.fail(script);
    await netsplit(['check', '--apply-suggestion', place], { cwd });
    const flagsOn = (FLY_APP_NAME: string) =>
      execFileSync('/bin/sh', ['-c', '. rel/env.sh.eex; echo $ERL_AFLAGS'], { cwd, env: { FLY_APP_NAME }, encoding: 'utf8' }).trim();
    assert.deepEqual(
      [flagsOn('shop'), flagsOn('')],
      ['-proto_dist inet6_tcp', everywhere.includes(script) ? '-proto_dist inet6_tcp' : ''],
      script,
    );
    assert.equal((await netsplit(['check'], { cwd })).stdout, '', script);
  }
});
