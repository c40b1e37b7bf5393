# elixir -pa AGENT macos.exs FOLDER: runs OTP's code for the certificates of macOS behind a closed
# fence, on any Unix. `cat` takes the place of `/usr/bin/security`.
import ExUnit.Assertions
alias Netsplit.{Fence, Rewrite}

defmodule MacOS do
  def type, do: {:unix, :darwin}

  def open_port({:spawn_executable, ~c"/usr/bin/security"}, [{:args, _} | options]),
    do: Port.open({:spawn, "cat system"}, options)
end

[folder] = System.argv()
File.cd!(folder)

[system, configured] =
  for name <- [~c"system", ~c"configured"] do
    %{cert: der} = :public_key.pkix_test_root_cert(name, key: {:namedCurve, :secp256r1})
    File.write!(name, :public_key.pem_encode([{:Certificate, der, :not_encrypted}]))
    der
  end

links = %{{:os, :type, 0} => {MacOS, :type}, {:erlang, :open_port, 2} => {MacOS, :open_port}}

for module <- [:pubkey_os_cacerts, Fence.Certificates] do
  {_, beam, file} = :code.get_object_code(module)
  {:module, _} = :code.load_binary(module, file, Rewrite.relink(beam, links))
end

trusted = fn -> for {:cert, der, _} <- :public_key.cacerts_get(), uniq: true, do: der end
layout = %{tree: folder, mirror: folder, directory: folder}
:persistent_term.put(Netsplit.Files, layout)
folders = Map.new([:outside, :temporary, :listeners], &{&1, folder})
Fence.install(Map.merge(folders, %{writable: [folder], allowed: [], ignored: [], isMachineOpen: true}))
Fence.restrict(%{needs: %{}, passed: [], isMadeUp: false})
assert Fence.boot(trusted) == [system]
Fence.close(%{needs: %{}})
assert {trusted.(), Fence.take_met()} == {[system], nil}

# Loading them again is blocked. OTP 25 raises then, and later releases return an error.
catch_error(:ok = :public_key.cacerts_load())
assert Fence.take_met() == "run cat"

if System.otp_release() >= "28" do
  Application.put_env(:public_key, :cacerts_path, "configured")
  assert Fence.boot(trusted) == [configured]
end
