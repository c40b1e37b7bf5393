local = &[scheme: "http://", host: "127.0.0.1", port: String.to_integer(System.fetch_env!(&1))]

# Without explicit credentials, ExAws would ask the instance metadata service.
config :ex_aws,
  access_key_id: "netsplit",
  secret_access_key: "netsplit",
  region: "us-east-1",
  http_client: Shop.Http,
  s3: local.("S3_PORT"),
  dynamodb: local.("DYNAMODB_PORT")
