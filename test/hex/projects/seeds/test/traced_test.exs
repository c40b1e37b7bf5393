if Code.get_compiler_option(:tracers) != [], do: raise("broken by a tracer")
