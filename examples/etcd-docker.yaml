# A real etcd of three, in containers on this machine. See docs/reference/instance-plugins.md#docker.
groups:
  kv:
    Properties:
      Allocation:
        LogicalIDs: [10.77.0.11, 10.77.0.12, 10.77.0.13]
      Instance:
        Plugin: instance-docker
        Properties:
          # Debian with curl. The flavor installs etcd with apt.
          Config: { Image: 'buildpack-deps:bookworm-curl' }
      Flavor:
        Plugin: etcd
        Properties: { QuotaMegabytes: 256 }
      Updating: { Duration: 10s } # the default is 3m for each member
      # So that etcdctl needs no certificate.
      Encryption: none
