# elixir -pa AGENT macos.exs FOLDER: runs OTP's code for the certificates of macOS behind a closed
# fence, on any Unix. `cat` takes the place of `/usr/bin/security`.
import ExUnit.Assertions
alias Netsplit.{Fence, Rewrite}
alias Netsplit.Fence.Strict

defmodule MacOS do
  def type, do: {:unix, :darwin}

  def open_port({:spawn_executable, ~c"/usr/bin/security"}, [{:args, _} | options]),
    do: apply(:erlang, :open_port, [{:spawn, "cat system"}, options])
end

[folder] = System.argv()
File.cd!(folder)

%{cert: system} = :public_key.pkix_test_root_cert(~c"system", key: {:namedCurve, :secp256r1})
File.write!("system", :public_key.pem_encode([{:Certificate, system, :not_encrypted}]))

links = %{{:os, :type, 0} => {MacOS, :type}, {:erlang, :open_port, 2} => {MacOS, :open_port}}

{_, beam, file} = :code.get_object_code(:pubkey_os_cacerts)
{:module, _} = :code.load_binary(:pubkey_os_cacerts, file, Rewrite.relink(beam, links))

trusted = fn -> for {:cert, der, _} <- :public_key.cacerts_get(), uniq: true, do: der end
layout = %{tree: folder, mirror: folder, directory: folder}
:persistent_term.put(Netsplit.Files, layout)
settings = %{temporary: folder, listeners: folder, writable: [folder], isMachineOpen: true}
Fence.install(Enum.into([:allowed, :ignored, :programs, :folders], settings, &{&1, []}))
Strict.restrict(%{needs: %{}, passed: [], isMadeUp: false})
Strict.close(%{needs: %{}})
assert {trusted.(), Strict.take_met()} == {[system], nil}

# The same program is blocked if anything else starts it.
assert catch_error(Port.open({:spawn, "cat system"}, [])) == :eacces
assert Strict.take_met() == "run cat"
