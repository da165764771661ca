groups:
  greeters:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: acme/processes
        Properties: { Env: { GREETING: hello } }
      Flavor:
        Plugin: vanilla
        Properties: { Init: [echo "$GREETING"] }
