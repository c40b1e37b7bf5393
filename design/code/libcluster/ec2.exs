import Config

# Finds EC2 instances by tag, with `libcluster_ec2`. Their role must allow ec2:DescribeInstances.
# Nodes missing from a response are disconnected. Set RELEASE_DISTRIBUTION=name and
# RELEASE_NODE=my_app@ADDRESS.
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: ClusterEC2.Strategy.Tags,
        config: [
          ec2_tagname: "Cluster",
          ec2_tagvalue: "my-app",
          app_prefix: "my_app",
          polling_interval: 5_000
        ]
      ]
    ]
end
